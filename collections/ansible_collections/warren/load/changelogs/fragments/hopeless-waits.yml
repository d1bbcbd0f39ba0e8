---
bugfixes:
  - A container on a node that never existed is a wrong reply, not the known defect ``placement``, and the step stops
    waiting for it. Hollow workers get no time to pull an image.
  - A step stops waiting for containers once a node on the controller has crashed. A container that Warren marks as
    failed because its worker is down no longer counts as that worker's report.
  - If a node is ready but is no worker, the problem names its role.
  - If Warren's surplus containers add half to the load, no probe service waits behind them, and the problem leads with
    them, not with the overload that follows.
