---
breaking_changes:
  - >-
    ``qualify.yml`` tests every defect that ``warren_load_fixed`` lists, and is ``not judged`` if one gets no answer.
    That can take longer, and can need real containers. To run only some parts, list them in ``part``.
minor_changes:
  - >-
    ``qualify.yml -e part=ID`` tests the known defect ID, and answers ``seen`` or ``absent`` with the evidence.
  - >-
    A scorecard gives each known defect that it saw a row and a JUnit case of its own, instead of naming it under
    "Other checks". ``summary.json`` has them in ``defects``.
