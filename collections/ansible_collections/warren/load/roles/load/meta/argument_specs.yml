---
argument_specs:
  main:
    short_description: Load-test the cluster and fail if an objective is missed
    description:
      - Runs all phases against the cluster that the settings name (role P(warren.load.cluster#role)), cleans up, judges, writes results and
        prints them. The host is the generator; role P(warren.load.generator#role) comes before.
    options: {}
  beforehand:
    short_description: Check the scenario, the objectives file and the disk space
    description: Check the scenario, the objectives file and the disk space.
    options: {}
  begin:
    short_description: Check the objectives and lock the cluster
    description: Check the objectives and lock the cluster.
    options: {}
  hosts:
    short_description: Gather facts about a host of the test
    description: Gather facts about a host of the test.
    options: {}
  watch:
    short_description: Start the samplers of the hosts in load_watches, without which all are meant
    description:
      - Start the samplers of the hosts in C(load_watches), without which all are meant.
    options: {}
  measure:
    short_description: Run the phases and clean up, without failing
    description:
      - Run the phases and clean up, without failing. With C(load_watched_apart) the samplers run already.
    options: {}
  prepare:
    short_description: All that comes before the load
    description:
      - Preflight, plan, and what is watched. What fails is remembered.
    options: {}
  phases:
    short_description: Run this host's steps of the scenario
    description: A failure is remembered for the verdict, and does not end the play.
    options: {}
  fault_asked:
    short_description: Ask this host whether the fault can be done to those on it
    description:
      - Ask this host whether the fault can be done to those on it, and whether another one goes on.
    options: {}
  companions:
    short_description: Add a host for each step that runs beside another
    description: The hosts stand for the generator. Run C(phases) on all of them in a play with the free strategy.
    options: {}
  loading:
    short_description: Another name for entry point phases
    description: Another name for entry point phases.
    options: {}
  probing:
    short_description: Another name for entry point phases
    description: Another name for entry point phases.
    options: {}
  faulting:
    short_description: Another name for entry point phases
    description: Another name for entry point phases.
    options: {}
  recovering:
    short_description: Another name for entry point phases
    description: Another name for entry point phases.
    options: {}
  audited:
    short_description: Collect the errors of all steps
    description: Collect the errors of all steps.
    options: {}
  restorable:
    short_description: See whether what a fault took away has to come back
    description:
      - See whether what a fault took away has to come back.
    options: {}
  cleaned:
    short_description: Remove what the run created
    description:
      - Remove what the run created. What fails is remembered.
    options: {}
  resources:
    short_description: Stop the samplers that this host started, and collect what they saw
    description:
      - Stop the samplers that this host started, and collect what they saw.
    options: {}
  conclude:
    short_description: Judge, and write the results, without failing
    description:
      - Judge, and write the results, without failing.
    options: {}
  run:
    short_description: C(measure), C(resources) and C(conclude), without failing
    description:
      - C(measure), C(resources) and C(conclude), without failing.
    options: {}
  verdict:
    short_description: Fail if the run before found an objective missed
    description:
      - Fail if the run before found an objective missed.
    options: {}
  ended:
    short_description: Make sure that no run goes on
    description:
      - Fails while a run goes on. Otherwise it removes the lock that a dead one left, and stops the engine of that.
    options: {}
  unwatched:
    short_description: The sampler of this host has ended
    description:
      - The sampler of this host has ended.
    options: {}
  capture:
    short_description: Take the profiles of this host's managers and workers now
    description:
      - Take the profiles of this host's managers and workers now, and fetch them to C(load_capture_dir).
    options: {}
  captured:
    short_description: Show what was captured on all hosts
    description:
      - Show what was captured on all hosts, and where it lies. Fails if nothing was.
    options: {}
  undone:
    short_description: The faults of this host are undone
    description:
      - The faults of this host are undone.
    options: {}
  journaled:
    short_description: Which containers earlier runs had is known
    description:
      - Reads it from the journals of the runs, for C(swept).
    options: {}
  swept:
    short_description: Containers of earlier runs are gone from this host
    description:
      - Ends and removes, on a worker's host, the containers of earlier runs, and finds those of unknown origin.
    options: {}
  owners:
    short_description: Look for the owners of unknown containers
    description:
      - Reads the container records again if C(swept) found containers of unknown origin.
    options: {}
  orphans:
    short_description: Report or remove orphaned containers
    description:
      - On a worker's host, lists the containers that C(owners) found no record of, removes them if asked to, and checks that the host is clean.
    options: {}
  leftovers:
    short_description: Remove what earlier runs left in the cluster
    description:
      - Removes services that carry a run's name, and their container records. Entry point C(ended) comes before.
    options: {}
