---
bugfixes:
  - A run writes its results even if what a step, preflight or a sampler returned cannot be used. That phase fails, the
    other measurements are kept, and the verdict is ``error``.
  - A module that crashes on a host is reported with its error, and no longer as ``the host did not answer``.
