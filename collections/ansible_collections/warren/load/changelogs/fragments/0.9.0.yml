---
minor_changes:
  - Canaries get their writes in every order, and two at once. The new known defect ``lost-updates`` has a row on the scorecard.
  - A run's first power cut tests only creates, and says so. ``qualify.yml`` cuts a build that can restart a second time, with deletes.
breaking_changes:
  - A run fails if Warren refuses a canary's call, if a resized service does not read back as written, or if a container lacks its service's resources or restart policy.
bugfixes:
  - After a wrong reply to a create, a run no longer overwrites or deletes the service that the reply named.
  - A change of leader no longer excuses a record that no write produced.
  - Ports and networks may be returned in any order.
