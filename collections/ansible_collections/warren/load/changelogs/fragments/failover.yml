---
minor_changes:
  - Hollow workers follow the leader if ``warren_load_fixed`` lists ``failover``, and can present a client certificate.
  - A fault's plan and refusals name the defects that they assume. With ``manager-join`` fixed, a manager with TLS may be killed.
bugfixes:
  - Status codes such as NOT_FOUND, ALREADY_EXISTS and FAILED_PRECONDITION mean what the error texts of Warren v1.6.0 mean.
  - Hollow workers that cannot register exit with Warren's answer within 15 s, instead of retrying in silence.
  - Outage polls no longer take a follower that forwards writes for the leader.
