---
bugfixes:
  - The defect ``placement`` is seen if the spread over equal workers is far worse than random placement.
    With it listed as fixed, a build that uses two of ten workers passed, and now fails.
    Ten containers or fewer on two workers no longer test it, because they can share a worker by chance.
  - A few failed heartbeats, undecided records or unfinished services no longer undo the sighting of a defect,
    so such runs now fail if it is listed. After many failed heartbeats they are ``not judged``, and no longer pass.
  - An untested run no longer hides a relapse from a comparison, and a defect that is seen significantly more often is a relapse too.
    If too few new runs test a defect that the base ruled out, the comparison is ``invalid``. All of these were green.
  - A comparison no longer turns green because one run of a consistently slower program is slower still.
  - A comparison is ``invalid`` if new runs lack values or exact verdicts that the base has, also in a large cluster, where it was green.
  - A comparison of two runs no longer colors a failed objective as repaired if the new run did not pass it.
