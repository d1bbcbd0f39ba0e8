---
breaking_changes:
  - >-
    ``qualify.yml`` with a real Warren is refused if the machine lacks a program or a privilege for the part ``worker``,
    ``hybrid``, ``outage`` or ``power-cut``. Install what the refusal names, or list the remaining parts in ``part``, as
    the command that it prints does.
  - >-
    A scorecard is ``not judged`` if the machine turns out to be unable to run the containers of the part ``worker`` or
    ``hybrid``. Use a VM or a privileged container, or list the other parts in ``part``.
  - >-
    A scorecard is ``not judged`` if a part ran but counted nothing for one of its rows. Run it again, or list the other
    parts in ``part``.
  - >-
    A scorecard is ``not judged`` if a real manager's goroutines or open files rose sharply, or were counted too rarely
    to rule out a leak. Run the part ``services`` too, or disable the objective ``kept-goroutines`` or ``kept-files``.
minor_changes:
  - The argument ``part`` of ``qualify.yml`` takes a list, such as ``part=load,services``.
  - The GitHub action installs the programs that the parts ``worker`` and ``hybrid`` of ``qualify`` need.
  - The JUnit case "The build is sound" of a green scorecard is skipped if it saw a known defect or left out a part.
bugfixes:
  - With a wrapper script as the program, ``qualify.yml`` no longer plans more managers than the build can run.
