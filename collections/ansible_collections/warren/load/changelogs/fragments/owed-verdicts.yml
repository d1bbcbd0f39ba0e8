---
bugfixes:
  - A run lists the verdicts that it owes before the load. One that lacks the evidence for any of them passed before, and is now ``not judged``.
  - A failed step no longer disappears when its verdict gets the id of another, as with the steps ``latency-2`` and ``latency_2``.
  - Each statistic of several ``create``, ``await`` or ``settle`` steps comes from its own worst round.
    A slow median could pass beside another round's slower tail.
  - An objective of yours with ``each`` that matches no timed RPC, or with ``scenarios`` whose run lacks its phase,
    makes the run ``not judged`` instead of vanishing.
