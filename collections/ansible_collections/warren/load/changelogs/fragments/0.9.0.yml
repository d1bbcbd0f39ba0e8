---
minor_changes:
  - Canaries get their writes in every order, and two at once. The new known defect ``lost-updates`` has a row on the scorecard.
  - A run's first power cut tests only creates, and says so. ``qualify.yml`` cuts a build that can restart a second time, with deletes.
  - A problem shows the history of one affected service or node, or the end of an exited process's log, in place of general advice.
  - The scorecard has rows for replica counts and for leaks, and each row shows what it measured. The labels are new; row ids and JUnit names are unchanged.
  - A step that needs running containers is skipped if an earlier step gave up on them. ``warren_load_give_up=false`` runs it anyway.
  - A comparison names a function only if its extra time can account for the loss.
  - The scorecard's new part ``worker`` tests the build's own worker, and measures its memory, if the machine can run containers.
breaking_changes:
  - A scorecard fails if the build's worker does not start, stop or report containers. ``warren_load_worker_kind=hollow`` leaves that part out.
  - The step ``kill_containers`` fails if Warren lists a crash as ``complete``, or an exit with code 0 as ``failed``.
  - A scorecard fails if a manager leaks goroutines or open files.
  - A replica that gets no record for 60 s fails a run even on a busy host, where the run was ``invalid``.
  - A run fails if Warren refuses a canary's call, or if a resized service does not read back as written.
  - A run fails if a container lacks its service's id, resources or restart policy.
bugfixes:
  - Plans, memory checks, reports and comparisons respect a container's CPU quota, CPU affinity and memory limit.
  - Load tests and scenarios with task files work on ansible-core 2.19.0.
  - The ansible-runner example no longer keeps the variables of an earlier call. Delete ``.cache/runner``, which may hold secrets.
  - The runs of a series get the hosts, groups, settings and connection variables of earlier plays, and ask no cloud API again.
  - A setting whose template varies is evaluated once for a run or a series.
  - A series goes on after one of its runs is killed, and an interrupted one leaves no temporary files.
  - The known defect ``manager-outage`` no longer excuses any number of replacements.
  - The scorecard of v1.6.0 no longer fails if a rolling update leaves a container with the old image.
  - After a wrong reply to a create, a run no longer overwrites or deletes the service that the reply named.
  - A change of leader no longer excuses a record that no write produced.
  - Ports and networks may be returned in any order.
