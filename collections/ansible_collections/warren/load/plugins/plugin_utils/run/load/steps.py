# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that start, run and finish the steps of a scenario.

The generator runs the main steps. A step that runs in parallel with a main step has its own inventory host, called a
companion. The sequence of steps on one host is called a lane.
"""

from __future__ import annotations

import contextlib
import itertools
import math
import re
import reprlib
import time
from collections.abc import Callable

from ansible.errors import AnsibleError

from ....module_utils.node.containers.containerd import describe_progress
from ....module_utils.records.events import Begins, Ended, Event
from ....module_utils.records.journal import line_of
from ....module_utils.records.record import ABSENT
from ....module_utils.records.step import StepRecord
from ....module_utils.stats.summaries import number
from ....module_utils.text.units import UNITS
from ...ansible_glue.variables import COMPANIONS, SHARERS, STANDBY
from ...display.host_names import folded
from ...phases import TASKS, phase_of
from ...phases.audit_writes import WriteCheck
from ...phases.step import Step
from ...report.wording import why_skipped
from .. import abort, service_values
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Lifetime, Result
from . import after_power_cut, capture_requests, certain_misses, faults, lost_hosts
from .lanes import MAIN, Lanes
from .relay import FirstGeneratorRelay
from .watch import sockets_on

NAME = re.compile(r"[a-z][a-z0-9_]{0,39}")
MOST_MEASUREMENTS = 100
STANDBY_HOST = "step-standby"


def lanes_of(run: Run, sleep: Callable[[float], None]) -> Lanes:
    folder = run.state.folder / Lifetime.LOAD / "lanes"
    folder.mkdir(parents=True, exist_ok=True)
    return Lanes(
        folder, MAIN if run.host == run.settings["generator"] else run.host, sleep, lambda: abort.is_aborted(run)
    )


def must_stop(run: Run, host: StageHost, *, is_silent: bool) -> bool:
    """Return whether a step's module must stop. One that reports no progress may have a full disk."""
    if is_silent:
        abort.check_generator(run, host)
    return abort.is_aborted(run)


def steps_for_host(run: Run) -> list[Step]:
    """Return the steps that this host has to run, in order."""
    companion = run.host if run.host in run.variables.group(COMPANIONS) else ""
    if run.check_mode or (not companion and run.errors):
        return []
    steps = [
        step for step in run.scenario["steps"] if step["host"] == companion and step["key"] not in run.state.resumed
    ]
    return run.restore_step_values(steps)


def companions(run: Run) -> dict[str, str]:
    """Return the companion hosts (extra inventory hosts that run parallel steps), each mapped to its phase."""
    return {} if run.check_mode or run.errors else run.schedule.companions


def helper_hosts(run: Run) -> list[dict[str, str]]:
    """Return the extra hosts that the play needs to run the steps: any additional generators, and the standby.

    The standby is an idle local host. Its job is to add the generator back to the play if Ansible drops it during
    the user's tasks.
    """
    if run.check_mode or run.errors:
        return []
    standby = [{"name": STANDBY_HOST, "group": STANDBY, "connection": "local"}] if run.has_user_tasks else []
    return [{"name": name, "group": SHARERS} for name in run.generators[1:]] + standby


def arguments(run: Run, step: Step) -> dict[str, object]:
    """Return the arguments of the step's module."""
    values = {
        **run.settings["connection"],
        "run_id": run.id,
        "work_dir": f"{run.work_dir}/{step['key' if 'fault' in step else 'id']}" if step["beside"] else run.work_dir,
        "run_dir": run.work_dir,
        "step": step["key"],
        "deadline": run.deadline(step),
        "limits": capture_requests.profiling_thresholds(run) or None,
        "_masked": service_values.of_kinds(run.settings["kinds"]),
        "generators": run.generators if run.is_shared(step) else None,
        **phase_of(step).arguments(run.schedule.options(step)),
    }
    return {name: value for name, value in values.items() if value is not None}


def start(run: Run, host: StageHost, step: Step) -> Result:
    """Begin a step, and run its module if it has one.

    If the result has the key "next", its value is the task file that the role must include next.
    """
    job = run.state.jobs.pop(step["key"], None)
    if not job and (request := capture_requests.steady_load_request(run, step)):
        return request
    if not (job or _begin(run, host, step)):
        return {}
    if step["tasks"]:
        _write_journal_event(run, host, step, Begins(step=step["key"]))
        _look_for_edits(run, host, step, ended=False)
        return {"next": "task_file.yml"}
    _show_worker_answers(run, host, step)
    with run.phase(step["id"]):
        if step["phase"] == WriteCheck.name and (cut := after_power_cut.fatal_cut(run)):
            result = after_power_cut.check_files(run, step, cut)
        else:
            result = run_module(run, host, step, {**arguments(run, step), **(job or {})})
        if "job" in result:
            run.state.jobs[step["key"]] = capture_requests.job_of(result, job)
            if "capture" in result:
                return capture_requests.relay(run, result["capture"])
            return dict(capture_requests.ask("ask_worker", capture_requests.first_workers(run)))
        result = keep_result(run, step, result)
        if bed_failure := result.get("audit", {}).get("test_bed"):
            raise StageError(f"The run was ended, because {bed_failure['failure']}.")
        return result


def run_and_keep(run: Run, host: StageHost, step: Step) -> None:
    """Run the module of a step that has a task file, and store its record. Raises StageError."""
    with run.phase(step["id"]):
        keep_result(run, step, run_module(run, host, step, arguments(run, step)))


def keep_result(run: Run, step: Step, result: Result) -> Result:
    """Store and return the record of a step's module. Raises StageError if it failed, or if the run is aborted."""
    if result.get("_full_disk"):
        abort.generator_reported_full_disk(run)
    if abort.is_aborted(run) and result.get("stopped"):
        result = result | {"stopped": abort.reason(run)}
    record = run.state.records[step["key"]] = result | {"step": step["id"]}
    if not run.errors or record.get("failed"):
        abort.require_running(run)
    return require_success(record)


def _begin(run: Run, host: StageHost, step: Step) -> bool:
    """Mark a step as begun and return True, or return False if the step must be skipped.

    A parallel step first waits for its main step to begin. It ignores errors that occurred on other hosts.
    """
    errors = [error for error in run.errors if not step["beside"] or error["host"] == run.host]
    if errors and not (step["after_failure"] and run.state.records and not faults.still_active(run)):
        return False
    play_hosts = run.variables.get("ansible_play_hosts_all")
    if any(run.schedule.step(key)["host"] not in play_hosts for key in step["companions"]):
        remedy = "use playbook warren.load.scenario, which provides a companion host for each parallel step"
        raise StageError(f"Other steps must run beside step {step['id']}: {remedy}.")
    lanes = lanes_of(run, host.sleep)
    if step["beside"] and not lanes.wait(f"{step['beside']}.begun", MAIN):
        return False
    for key in step["fault"]["after"] if "fault" in step else ():
        lanes.wait(f"{key}.ended", run.schedule.step(key)["host"] or MAIN)
        if run.schedule.step(key)["id"] in run.broken:  # all three steps of this fault see that, and are skipped
            return False
    if run.errors and abort.is_aborted(run):
        return False
    abort.require_running(run)
    if _skip_if_spoiled(run, host, step):
        lanes.signal(f"{step['key']}.begun")  # the steps beside it wait for that
        return False
    lanes.busy_for(run.deadline(step))
    lanes.signal(f"{step['key']}.begun")
    run.state.began[step["key"]] = time.monotonic()
    return True


def _skip_if_spoiled(run: Run, host: StageHost, step: Step) -> bool:
    """Skip a step and those beside it, if a miss that is already certain would spoil one of them."""
    if step["beside"]:
        return "skipped_for" in run.state.records.get(step["key"], {})
    group = [step, *map(run.schedule.step, step["companions"])]
    miss = certain_misses.spoiling(run, host, group)
    if miss is None:
        return False
    skipped = StepRecord(skipped_for=miss.step, spoiled_by=miss.objective or ABSENT)
    for member in group:
        run.state.records[member["key"]] = {"step": member["id"], **skipped}
    host.say(f"{step['id']:<10} skipped, because {why_skipped(miss.step, miss.objective)}")
    return True


def run_module(run: Run, host: StageHost, step: Step, module_arguments: dict[str, object]) -> Result:
    """Run or keep polling a step's module, and return its result. A shared step also relays between generators."""

    def watch_nodes(status: Result) -> None:
        lost_hosts.announce(run, host, step["id"], status)
        certain_misses.stop_if_hopeless(run, host, step, str(module_arguments["work_dir"]))

    # A "job" argument means that this call resumes polling a running module, so no coordination is needed.
    if not run.is_shared(step) or "job" in module_arguments:
        return host.run_phase(phase_of(step).module, module_arguments, step["id"], watch_nodes)

    def relay_status(status: Result) -> None:
        watch_nodes(status)
        with contextlib.suppress(AnsibleError, OSError):  # the next poll tries again
            relay.polled(status.get("asks") or {})

    with contextlib.closing(
        FirstGeneratorRelay(host.files(), lanes_of(run, host.sleep), module_arguments, run.samples_dir)
    ) as relay:
        return host.run_phase(phase_of(step).module, module_arguments, step["id"], relay_status)


def ask_worker(run: Run, host: StageHost, name: str) -> None:
    """Record what containerd is doing on the worker host ``name``, while a step waits for containers to start."""
    answers, key = run.state.worker_answers, run.variables.get("load_step")["key"]
    answer = host.call("_containers", {"doing": True, "_sockets": sockets_on(run, name)})
    answers[key] = answers.get(key, {}) | {name: answer}


def _show_worker_answers(run: Run, host: StageHost, step: Step) -> None:
    """Print the sum of what ask_worker() has recorded, unless it is the same as last time."""
    if not (answers := run.state.worker_answers.pop(step["key"], {})):
        return
    lines, total = [], len(run.settings["container_hosts"])
    if counts := {name: answer["_progress"] for name, answer in answers.items() if "_progress" in answer}:
        hosts_text = folded(counts) if len(counts) == total else f"a sample of {len(counts)} of {total} hosts"
        lines.append(f"containerd on {hosts_text}: {describe_progress(*itertools.chain(*counts.values()))}")
    if silent_hosts := {name: answer["silent"] for name, answer in answers.items() if answer.get("silent")}:
        lines.append(f"containerd on {folded(silent_hosts)} does not answer ({next(iter(silent_hosts.values()))})")
    for line in lines:
        if line not in run.state.worker_lines.get(step["key"], []):
            host.say(f"{step['id']:<10} {line}")
    run.state.worker_lines[step["key"]] = lines


def phase_results(run: Run) -> dict[str, Result]:
    """Return the last result of each phase of the scenario, or {} if it has none yet, by the name of its variable."""
    results: dict[str, Result] = {}
    for step in run.scenario["steps"]:
        variable = f"load_{step['phase']}"
        results[variable] = run.state.records.get(step["key"]) or results.get(variable, {})
    return results


def finish_task_file(run: Run, host: StageHost, step: Step) -> None:
    """Record the measurements that the step's task file set in load_step_measurements."""
    if run.host in run.state.dropped:
        raise StageError(f"A task of {step['tasks']} could not reach a host, see above.")
    raw_measurements = run.variables.get("load_step_measurements")
    if step["phase"] != TASKS:
        run.state.records.setdefault(step["key"], {"measurements": raw_measurements})
        if not phase_of(step).module:
            _write_journal_event(run, host, step, Ended(step=step["key"], result={}))
        return
    try:
        duration = round(time.monotonic() - run.state.began[step["key"]], 3)
        measurements = {"duration": duration, **_parse_measurements(raw_measurements)}
        record = run.state.records[step["key"]] = {"measurements": measurements}
    except ValueError as error:
        raise StageError(f"{step['tasks']}: load_step_measurements {error}") from error
    _look_for_edits(run, host, step, ended=True)
    _write_journal_event(run, host, step, Ended(step=step["key"], result=record))


def _look_for_edits(run: Run, host: StageHost, step: Step, *, ended: bool) -> None:
    """List the services before and after a user's task file. Only those that it changed may have container changes.

    If the listing fails, no change is excused.
    """
    steps = run.schedule.steps
    if step["phase"] != TASKS or not any(phase_of(earlier).creates_services for earlier in steps[: steps.index(step)]):
        return
    parallel_steps = [other for other in steps if (other["beside"] or other["key"]) == (step["beside"] or step["key"])]
    if any(phase_of(other).exclusive for other in parallel_steps):  # the changes are those of that rollout
        return
    rewritten = any(phase_of(other).rewrites_services(run.schedule.options(other)) for other in parallel_steps)
    options = {"run_id": run.id, "run_dir": run.work_dir, "step": step["key"], "ended": ended, "rewritten": rewritten}
    if host.call("_edits", {**run.settings["connection"], **options}).get("failed") and ended:
        host.warn(f"The services could not be listed around step {step['id']}, so it excuses no change of containers.")


def join(run: Run, host: StageHost, step: Step) -> None:
    """Signal to the other hosts that the step has ended, and wait for its parallel steps to end."""
    lanes, ran = lanes_of(run, host.sleep), step["key"] in run.state.began
    try:
        for name in step["touches"] if ran else ():
            abort.touch_marker(run, host, f"{run.work_dir}/{name}")
    except StageError as error:  # this stage has no rescue section
        run.fail(step["id"], str(error))
    lanes.signal(f"{step['key']}.ended")
    for key in step["companions"] if ran else ():
        lanes.wait(f"{key}.ended", run.schedule.step(key)["host"])


def close_lane(run: Run, host: StageHost) -> None:
    lanes_of(run, host.sleep).close()


def wait_for_lanes(run: Run, host: StageHost) -> None:
    for name in (MAIN, *run.schedule.companions):
        lanes_of(run, host.sleep).wait("never", name)


def record_dropped_hosts(run: Run, _host: StageHost) -> None:
    active = run.variables.get("ansible_play_hosts")
    run.state.dropped = [name for name in run.variables.get("ansible_play_hosts_all") if name not in active]


def find_lost_step(run: Run, _host: StageHost) -> None:
    """Record an error for a step that neither finished nor failed, for example because its host was unreachable."""
    lost_step = next((step for step in run.scenario["steps"] if step["key"] not in run.state.records), None)
    if lost_step and not (run.errors or run.check_mode):
        reason = "one of its tasks could not reach a host, or ended the play"
        run.fail(lost_step["id"], f"Step {lost_step['id']} did not finish: {reason}.")
    for step in run.scenario["steps"] if not (run.errors or run.check_mode) else ():
        if phase_of(step).module and not {"measurements", "skipped_for"} & run.state.records[step["key"]].keys():
            run.fail(step["id"], f"Step {step['id']} returned no measurements.")


def _write_journal_event(run: Run, host: StageHost, step: Step, event: Event) -> None:
    """Write a journal event for a step that runs a task file. Modules write their own events."""
    now = run.clocks.from_controller(time.time())
    host.append(f"{run.work_dir}/journal.jsonl", line_of(event, step["phase"], now))


def _parse_measurements(raw_measurements: object) -> dict[str, object]:
    """Validate the measurements that a user's task file returned, and convert them to numbers.

    Raises ValueError. The caller completes the error message by prepending "load_step_measurements".
    """
    if not isinstance(raw_measurements, dict) or len(raw_measurements) > MOST_MEASUREMENTS:
        raise ValueError(f"must be a mapping of at most {MOST_MEASUREMENTS} numbers, such as {{size: 12.5}}.")
    measurements: dict[str, object] = {}
    for name, entry in raw_measurements.items():
        if not NAME.fullmatch(str(name)):
            raise ValueError(f"has the name {reprlib.repr(name)}: use lower-case letters, digits and underscores.")
        value, unit = (entry.get("value"), entry.get("unit")) if isinstance(entry, dict) else (entry, None)
        if isinstance(entry, dict) and str(unit) not in UNITS:
            raise ValueError(f"gives {name} the unit {reprlib.repr(unit)}: use one of {', '.join(UNITS)}.")
        try:
            amount = math.nan if isinstance(value, bool) or value is None else float(value)
        except TypeError, ValueError, OverflowError:
            amount = math.nan
        if not math.isfinite(amount):
            raise ValueError(f"has no number for {name}: give a number, or {{value: NUMBER, unit: UNIT}}.")
        measurements[str(name)] = number(amount, str(unit), 1) if unit else amount
    return measurements
