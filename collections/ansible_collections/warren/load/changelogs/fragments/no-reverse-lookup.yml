---
bugfixes:
  - The simulator and the image registry no longer look up the name of their own address. Where that is slow, as is reported of GitHub's macOS runners,
    simulated managers did not start in time.
