---
bugfixes:
  - A manager that cannot use an address of yours is an error, and no longer fails the build. So is a hybrid node that
    cannot reach containerd, unless its host ran a container without Warren.
  - A refused first create fails the build whatever your TLS settings, and even if the reply says "already in use" or
    "permission denied". A default that you write out no longer excuses a failed start.
  - A lost host of hollow workers is ``invalid`` however many containers they listed. A host of Warren that is up, but too
    slow for a login, no longer excuses a miss.
  - A busy host excuses calls that time out only if answered calls were slow too. It now also excuses creates that time out,
    goroutines that only queue, and the effects of the hollow workers' late heartbeats.
  - A panic at another line is a problem of its own, in a run and on the scorecard. So is another wrong field or refused RPC
    in a later part.
