---
argument_specs:
  main:
    short_description: Load-test the cluster and fail if an objective is missed
    description:
      - Runs all phases against the cluster that the settings name (see role P(warren.load.cluster#role)). It then
        cleans up, judges the measurements, and writes and prints the results. Run it on the generator, after role
        P(warren.load.generator#role).
    options: {}
  beforehand:
    short_description: Check the scenario, the objectives file and the disk space
    description: Checks the scenario, the objectives file and the disk space on the controller.
    options: {}
  begin:
    short_description: Check the objectives and lock the cluster
    description: Validates the objectives, and locks the cluster for this run.
    options: {}
  hosts:
    short_description: Gather facts about a host that takes part in the test
    description: Gathers facts about this host and its Warren processes.
    options: {}
  watch:
    short_description: Start the resource samplers
    description:
      - Starts the samplers on the hosts in the list C(load_watches), which by default contains all hosts.
    options: {}
  measure:
    short_description: Run the phases and clean up (errors are only recorded)
    description:
      - Runs the phases and cleans up. Errors do not fail the play. They are recorded, and the entry point C(verdict)
        reports them. Set C(load_watched_apart) to true if the samplers are already running.
    options: {}
  prepare:
    short_description: Prepare the load test
    description:
      - Runs the preflight checks, prints the plan and starts monitoring. A failure is recorded for the verdict.
    options: {}
  phases:
    short_description: Run this host's steps of the scenario
    description: Runs this host's steps. A failure is recorded for the verdict, and does not end the play.
    options: {}
  fault_asked:
    short_description: Check that this host supports the fault
    description:
      - Checks that the fault can be injected on this host's nodes, and whether another fault is active.
    options: {}
  companions:
    short_description: Add an inventory host for each step that runs concurrently with another
    description: >-
      Adds inventory aliases of the generator, so that steps can run concurrently. Run the entry point C(phases) on all of these aliases in a play with the
      strategy C(free).
    options: {}
  generator:
    short_description: Prepare a generator other than the first
    description: Installs the libraries and removes the files of earlier runs. If either task fails, the entry point C(prepare) later refuses the run.
    options: {}
  shares:
    short_description: Send this generator's share of the planned calls
    description: >-
      Run this entry point on the hosts of the group C(warren_load_sharers). It must be in the same play as the entry point C(phases), and that play must use
      the strategy C(free).
    options: {}
  shares_removed:
    short_description: Remove what earlier runs left on a generator other than the first
    description: Removes the generator's samples and journals. If a load engine is still running on that generator, removing the files stops the engine.
    options: {}
  loading:
    short_description: Run this host's steps (alias of phases)
    description: Another name for the entry point C(phases).
    options: {}
  probing:
    short_description: Run this host's steps (alias of phases)
    description: Another name for the entry point C(phases).
    options: {}
  faulting:
    short_description: Run this host's steps (alias of phases)
    description: Another name for the entry point C(phases).
    options: {}
  recovering:
    short_description: Run this host's steps (alias of phases)
    description: Another name for the entry point C(phases).
    options: {}
  audited:
    short_description: Collect the errors of all steps
    description: Collects the errors of all steps for the verdict.
    options: {}
  restorable:
    short_description: Check whether nodes need restoring after a fault
    description:
      - Checks whether nodes that a fault took down need to be restored.
    options: {}
  cleaned:
    short_description: Remove what the run created
    description:
      - Removes what the run created. A failure is recorded for the verdict.
    options: {}
  resources:
    short_description: Stop the samplers and collect their results
    description:
      - Stops the samplers that this host started, and collects their samples.
    options: {}
  conclude:
    short_description: Judge the run and write the results (errors are only recorded)
    description:
      - Judges the run and writes the results. A missed objective does not fail the play until the entry point
        C(verdict) runs.
    options: {}
  run:
    short_description: Run the load test (errors are only recorded)
    description:
      - Runs the entry points C(measure), C(resources) and C(conclude). Errors do not fail the play. They are recorded,
        and the entry point C(verdict) reports them.
    options: {}
  verdict:
    short_description: Fail if the run missed an objective
    description:
      - Fails if the preceding run missed an objective.
    options: {}
  ended:
    short_description: Check that no run is in progress
    description:
      - Fails if a run is in progress. If a run has died, this entry point removes that run's lock and stops that run's load engine.
    options: {}
  unwatched:
    short_description: Stop this host's sampler
    description:
      - Stops this host's sampler.
    options: {}
  capture:
    short_description: Take the profiles of this host's managers and workers now
    description:
      - Takes profiles of this host's managers and workers now, and fetches them to C(load_capture_dir).
    options: {}
  captured:
    short_description: Report the profiles of all hosts
    description:
      - Lists the captured profiles and says where they are stored. Fails if there are none.
    options: {}
  undone:
    short_description: Revert this host's faults
    description:
      - Reverts this host's faults.
    options: {}
  journaled:
    short_description: List the containers of earlier runs
    description:
      - Reads the container ids from the journals of earlier runs, for entry point C(swept).
    options: {}
  swept:
    short_description: Remove the containers of earlier runs from this host
    description:
      - Stops and removes the containers of earlier runs on a worker's host, and finds containers of unknown origin.
    options: {}
  owners:
    short_description: Look for the owners of unknown containers
    description:
      - Reads the cluster's container records again, to find the owners of any unknown containers that the entry point C(swept) found.
    options: {}
  orphans:
    short_description: Report or remove orphaned containers
    description:
      - On a worker's host, lists the containers for which entry point C(owners) found no record. It removes those
        containers if C(warren_load_orphans) is V(remove), and checks that the host is clean.
    options: {}
  leftovers:
    short_description: Remove what earlier runs left in the cluster
    description:
      - Removes every service whose name contains a run id, together with its container records. Run entry point C(ended) first.
    options: {}
