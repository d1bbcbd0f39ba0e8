# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run a phase as an Ansible module: parse its options, connect, and turn every failure into a message."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import json
import os
import sys
import traceback
import typing as t
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ...api import call_times
from ...api.channel import CERTIFICATE_REMEDY, GRPC_IMPORT_ERROR, Security, refuses_client
from ...api.cluster import Cluster, Manager
from ...api.errors import (
    DeadlineExceeded,
    NoLeader,
    SecurityError,
    Unimplemented,
    UnlistedLeader,
    Unreachable,
    WarrenError,
    is_handler_error,
)
from ...api.http2 import HPACK_IMPORT_ERROR
from ...api.message_classes import PROTOBUF_IMPORT_ERROR
from ...node import symptoms
from ...node.state import state_folder
from ...records import journal
from ...records.digest import Follower, first_read
from ...records.events import Begins, Ended
from ...records.record import ABSENT
from ...records.step import StepRecord
from ...text import masking, untrusted
from ..claims.claims import in_slices, renewing
from ..engine import job
from ..engine.loop import Stop, run
from ..engine.reporter import Reporter, parse_limits
from ..libraries import lacking
from ..polling import withdrawal
from ..polling.observing import in_background, most_frequent
from ..polling.record_watch import watch_nodes, watch_records
from ..polling.retries import Retries
from .arguments import RUN, Arguments, limit_error, spec_of

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Coroutine, Mapping

    from _typeshed import DataclassInstance

    from ...dispatch import Dispatcher

    OpenCluster = Callable[[], Awaitable[Cluster]]
Options = t.TypeVar("Options", bound="DataclassInstance")
T = t.TypeVar("T")
GIVE_UP_INTERVAL = 1.0  # seconds between looks for the file that tells a step to stop


def error_message(error: Exception) -> str:
    """Format an exception as a one-sentence error message, with a suggested fix if one is known."""
    if isinstance(error, SecurityError):
        text = error.details
    elif isinstance(error, WarrenError) and refuses_client(error):
        text = f"the cluster does not accept this client ({error}): {CERTIFICATE_REMEDY}"
    elif isinstance(error, Unreachable) and not error.method:
        text = f"no manager can be reached: {error.details}; check that one runs there, and any firewall"
    elif isinstance(error, NoLeader):
        text = f"the cluster has no leader: {error.details}; check that a majority of its managers is running"
    elif isinstance(error, Unimplemented):
        text = f"{error}; the managers may speak another dialect: set warren_load_dialect to auto"
    else:
        text = str(error) or type(error).__name__
    # Capitalize the message, unless it starts with an option name or a host name such as worker-1.
    starts_with_name = text.partition(":")[0].isidentifier() or not text.partition(" ")[0].isalpha()
    return (text if starts_with_name else text[:1].upper() + text[1:]).rstrip(".") + "."


def connect(params: dict[str, t.Any], may_pin: bool = False) -> Awaitable[Cluster]:
    """Connect to the cluster that a module's options describe.

    If ``may_pin`` is true and the leader is not among the listed managers, its certificate is trusted on first use.
    """
    if params["pin_file"]:
        state_folder.check(os.path.dirname(os.path.abspath(params["pin_file"])))
    security = Security(
        mode=params["tls"],
        ca_file=params["ca_file"],
        server_name=params["tls_name"],
        client_cert_file=params["client_cert_file"],
        client_key_file=params["client_key_file"],
        pin_file=params["pin_file"],
        unlisted=params["follow_unlisted"],
        may_pin=may_pin,
    )
    return Cluster.connect([Manager(**manager) for manager in params["managers"]], security, params["dialect"])


def options_of(kind: type[Options], params: Mapping[str, object]) -> Options:
    """Build a phase's options dataclass from the module's parameters of the same names."""
    return kind(**{field.name: params[field.name] for field in dataclasses.fields(kind)})


def _module(arguments: Arguments, dispatcher: Dispatcher | None) -> AnsibleModule:
    if dispatcher:
        dispatcher.params = dispatcher.validated(dispatcher.params["arguments"], arguments)
    module = dispatcher or AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    for library, error in (
        ("grpcio", GRPC_IMPORT_ERROR),
        ("protobuf", PROTOBUF_IMPORT_ERROR),
        ("hpack", HPACK_IMPORT_ERROR),
    ):
        if error is not None:
            module.fail_json(msg=lacking(library))
    if refusal := limit_error(module.params):
        module.fail_json(msg=refusal)
    return module


def _disk_state(path: Path | None) -> StepRecord:
    """Return the key by which measure/bed_failures.py learns that the generator's disk is full."""
    return StepRecord(_full_disk=True) if path and state_folder.is_disk_full(str(path)) else StepRecord()


def _symptom(error: WarrenError) -> symptoms.Symptom:
    if isinstance(error, SecurityError):
        cause = getattr(error.__cause__, "verify_message", error.__cause__)
        text = f"The TLS handshake with the manager failed{f': {cause}' if cause else ''}"
        return symptoms.symptom(symptoms.WRONG_REPLY, text)
    if isinstance(error, UnlistedLeader):
        return symptoms.symptom(symptoms.WRONG_REPLY, "GetClusterInfo names a leader that is none of the managers")
    if isinstance(error, NoLeader):
        return symptoms.symptom(symptoms.TIMED_OUT, f"The cluster has no leader: {error.details}")
    if isinstance(error, Unreachable) and not is_handler_error(error):
        return symptoms.symptom(symptoms.NO_CONNECTION, f"No manager can be reached: {error.details}")
    if isinstance(error, DeadlineExceeded):
        return symptoms.symptom(symptoms.TIMED_OUT, f"{error.method or 'A call'} got no reply in time", error.method)
    text = f"{error.method or 'A call'} failed with: {error.details or 'no text'} ({error.code})"
    return symptoms.symptom(symptoms.WRONG_REPLY, text, error.method)


def _fail(module: AnsibleModule, **result: object) -> t.NoReturn:
    module.fail_json(**_plain(result))
    raise SystemExit(1)


def _plain(result: Mapping[str, object]) -> dict[str, object]:
    """Return a result without subclasses of str and dict, such as ErrorText and Record, which Ansible refuses."""
    return dict(untrusted.clean(result, str))


def _run_or_fail(
    module: AnsibleModule, body: Callable[[Stop], Coroutine[object, object, T]], log: Path | None = None
) -> T:
    """Run ``body`` and return its result, or fail the module. The traceback of a bug is written to ``log``."""
    try:
        return run(body)
    except (WarrenError, ValueError, state_folder.StateFolderError) as error:
        observed: dict[str, object] = {"_symptom": _symptom(error)} if isinstance(error, WarrenError) else {}
        if isinstance(error, Unreachable) and not error.method:
            observed["_unreached_managers"] = [manager["api_address"] for manager in module.params["managers"]]
        details = {**observed, **getattr(error, "returned", {}), **_disk_state(log)}
        _fail(module, msg=untrusted.sanitise_text(error_message(error)), **details)
    except Exception as error:
        log_hint = ""
        if log is not None:
            try:
                log.write_text(traceback.format_exc(), encoding="utf-8")
                log_hint = f"; its traceback is in {log}"
            except OSError:
                pass
        _fail(
            module,
            msg=f"Unexpected {type(error).__name__}: {error}{log_hint}. This is a bug in warren.load.",
            **_disk_state(log),
        )


def stopping_when_told(reporter: Reporter) -> contextlib.AbstractAsyncContextManager[None]:
    """Stop the phase if the controller writes a reason for that during the block."""
    path = reporter.work_dir / f"{reporter.step}{journal.GIVE_UP}"
    path.unlink(missing_ok=True)  # a resumed run has the same folder

    async def watch() -> None:
        while True:
            await asyncio.sleep(GIVE_UP_INTERVAL)
            with contextlib.suppress(FileNotFoundError):
                reporter.stop(path.read_text(encoding="utf-8"))

    return in_background(watch())


def run_phase(
    name: str,
    phase: Callable[[Cluster, Options, Reporter], Awaitable[Mapping[str, object]]],
    kind: type[Options],
    *,
    changing: tuple[str, ...] = (),
    would_change: tuple[str, ...] = (),
    renews_claim: bool = True,
    follower: type[Follower] | None = None,
    dispatcher: Dispatcher | None = None,
    **refinements: Mapping[str, object],
) -> None:
    """Run the coroutine function ``phase`` as the main function of an Ansible module, and exit the module.

    ``kind`` is the dataclass of the phase's options. If the class has a ``check_mode`` field, the phase handles check
    mode itself. If the class has a ``journaled()`` method, only the options that it returns are written to the journal.
    ``refinements`` adds to the argument spec that follows from the class. An internal module has a ``dispatcher``.

    The module reports ``changed`` if any measurement named in ``changing`` is nonzero. A read-only phase leaves it
    empty. In check mode, the measurements named in ``would_change`` count as well.

    The run's exclusive claim on the cluster is renewed while the phase runs. Pass ``renews_claim=False`` if the phase
    renews and releases that claim itself.

    The journal is read before the phase begins, so that no call waits for that. A ``follower`` shares this read.

    The module returns a StepRecord.
    """
    module = _module(RUN | spec_of(kind, refinements), dispatcher)
    params = {**module.params, "check_mode": module.check_mode}
    work_dir, run_dir = Path(params["work_dir"]), Path(params["run_dir"] or params["work_dir"])
    step = params["step"] or name
    if name_error := state_folder.name_error("step", step):
        module.fail_json(msg=name_error)

    async def body(stop: Stop) -> StepRecord:
        options = options_of(kind, params)
        with (
            masking.knowing(json.loads(params["_masked"] or "[]")),
            Reporter(work_dir, name, params["deadline"], stop, step=step, run_dir=run_dir) as reporter,
            call_times.recording() as calls,
        ):
            if name != "cleanup":
                reporter.stop_if_disk_fills()
            reporter.limits = parse_limits(params["limits"] or {})
            journaled = options.journaled() if hasattr(options, "journaled") else dataclasses.asdict(options)
            reporter.event(Begins(step=step, options=journaled))
            # If the cluster is about to be discarded, nothing will restart a stopped manager, so do not wait.
            retries = Retries(reporter, patient=not params.get("discard"))
            async with await retries(lambda: connect(params)) as cluster:
                claimed_for = None if module.check_mode else params["run_id"]
                await in_slices(
                    cluster, claimed_for, reporter, "reading the journal", first_read(reporter.journal, follower)
                )
                watching = params.get("watch_containers")
                async with (
                    stopping_when_told(reporter),
                    renewing(cluster, claimed_for if renews_claim else None),
                    withdrawal.watching(cluster, reporter, adds_nodes=params.get("dimension") == "nodes")
                    if renews_claim
                    else contextlib.nullcontext(),
                    watch_nodes(cluster, reporter) if renews_claim else contextlib.nullcontext(),
                    watch_records(cluster, params["run_id"], reporter) if watching else contextlib.nullcontext(),
                ):
                    measurements = await phase(cluster, options, reporter)
            record = StepRecord(
                measurements=untrusted.clean(measurements, lambda text: untrusted.sanitise_line(str(text))),
                audit=reporter.audit,
                stopped=reporter.ended_early,
                problems=reporter.problems,
                retries=most_frequent(reporter.retries),
                rpcs=calls.counts(),
                _full_disk=reporter.saw_full_disk or ABSENT,
            )
            record.update(untrusted.clean(reporter.returned))
            return record

    knows_check_mode = any(field.name == "check_mode" for field in dataclasses.fields(kind))
    if module.check_mode and changing and not knows_check_mode:
        module.exit_json(changed=True, measurements={}, audit={}, stopped=None, problems=[], retries={}, rpcs={})
    try:
        if params["_job"]:
            job.detach(work_dir, params["_job"])
            if sys.platform == "darwin":  # its resolver can crash a process that has only forked
                arguments = module.params | {"_job": None}
                arguments = {"call": dispatcher.call, "arguments": arguments} if dispatcher else arguments
                job.run_in_new_process(arguments | {"_ansible_check_mode": module.check_mode})
        for folder in (run_dir, work_dir):
            state_folder.make(str(folder.absolute()))
    except state_folder.StateFolderError as error:
        module.fail_json(msg=f"work_dir: {error}")
    except OSError as error:
        module.fail_json(msg=f"work_dir: {work_dir} cannot be written ({error.strerror}).", **_disk_state(work_dir))
    result = _run_or_fail(module, body, work_dir / f"{step}-error.txt") | _disk_state(run_dir)
    # Journal the result too, in case the controller is killed before it receives it.
    run_journal = journal.Journal(run_dir / "journal.jsonl")
    run_journal.write(name, Ended(step=step, result=result))
    run_journal.close()
    change_keys = [*changing, *(would_change if module.check_mode else ())]
    measured = result.measurements or {}
    module.exit_json(changed=any(measured.get(count) for count in change_keys), **_plain(result))


def run_query(
    query: Callable[[OpenCluster, Options], Awaitable[Mapping[str, object]]],
    kind: type[Options],
    *,
    may_pin: bool = False,
    dispatcher: Dispatcher | None = None,
    **refinements: Mapping[str, object],
) -> None:
    """Run ``query`` as the main function of a read-only Ansible module, and exit the module with its result.

    If ``may_pin`` is true and the leader is not among the listed managers, its certificate is trusted on first use. Set
    it for a query that runs before the load test, so that the run's plan can show that certificate.
    """
    module = _module(spec_of(kind, refinements), dispatcher)
    params = {**module.params, "check_mode": module.check_mode}

    async def body(_stop: Stop) -> Mapping[str, object]:
        with call_times.recording() as calls:
            result = await query(lambda: connect(params, may_pin=may_pin), options_of(kind, params))
        return {**result, "rpcs": calls.counts()} if params.get("run_id") else result

    module.exit_json(**{"changed": False, **_plain(_run_or_fail(module, body))})
