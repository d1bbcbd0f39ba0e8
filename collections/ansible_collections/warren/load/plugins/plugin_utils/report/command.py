# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record the command of a run, and build those that its reports offer."""

from __future__ import annotations

import dataclasses
import json
import os
import typing as t
from pathlib import Path

from ...module_utils.records import defaults
from ...module_utils.text.masking import NOTHING_KNOWN, Secrets, is_secret
from ...module_utils.text.secret_values import REMOVED
from ..ansible_glue import command_line, shell
from ..display.wording import display_path
from ..explain.findings.evidence import CLEANUP, PROFILE_VIEW, REAL_WORKERS, Finding
from ..paths import COLLECTION, caller_folder
from ..plan.scenario_files import defect_of
from ..results.model import Results, RunCommand, RunInfo
from ..settings.declarations import PREFIX, SHORT_NAMES, setting_of
from ..settings.follow_up import RISKY, follow_up, referenced, switched_off, with_only
from ..settings.unused import ALL, CLUSTER

_SCALES = ("small", "medium", "large", "massive")
GLOBAL_EXAMPLE = "examples/global-services.yml"
# The settings that say where and how a load runs, and so suit any other load on the same cluster.
_SETUP = (CLUSTER - {"scale"}) | {"allow_foreign", "container_memory", "image", "image_archive", "image_pull"}
# The settings that add hollow workers, or configure only them or the simulator.
_HOLLOW = {"workers", "worker_kind", "repairs", "heartbeats", "clock_factor", "costs", "defects"}
_WITHOUT_HOSTS = {"port_base", "endpoint"}  # the settings of a cluster that has no hosts for workers
_PATHS = ("_file", "_dir", "_directory", "_archive", "binary", "wheels")  # how the names of settings for paths end
_PATH_ARGUMENTS = ("base_binary", "new_binary", "playbook", "base", "new")
_ARGUMENTS = (*_PATH_ARGUMENTS, "base_binary_sha256", "new_binary_sha256", "part", "runs", "threshold")
_SANDBOX = "inventories/sandbox"


def settings(extra_vars: t.Mapping[str, object]) -> dict[str, object]:
    """Return the extra variables that configure a run, without secrets and vaulted values."""
    by_name = {}
    for name, value in extra_vars.items():
        is_setting = name.startswith(PREFIX) or name in SHORT_NAMES
        if is_setting and not is_secret(name) and name.removeprefix(PREFIX) not in RISKY:
            try:
                by_name[str(name)] = json.loads(json.dumps(value))
            except TypeError, ValueError:
                continue
    return by_name


def record(inventory: t.Iterable[str], extra_vars: t.Mapping[str, object]) -> RunCommand | None:
    """Return the command of this playbook as results.json stores it, or None if it has no command line."""
    unmasked = command_line.typed()
    typed, run_settings = unmasked.without_secrets(), command_line.with_home(settings(extra_vars))
    if not typed.playbooks:
        return None
    # A file is needed only for what is not recorded, such as a password.
    disabled, inline_vars = switched_off(extra_vars), unmasked.variables
    needs_files = bool(extra_vars.keys() - run_settings.keys() - inline_vars.keys() - disabled.keys())
    prefixes = ("ansible_", "@") if needs_files else ("ansible_",)
    if series := command_line.parent():  # another run must not write into the folder of the series
        run_settings = {name: value for name, value in run_settings.items() if setting_of(name) != "results_dir"}
        run_settings |= {name: value for name, value in series.variables.items() if setting_of(name) == "results_dir"}
        if defect := defect_of(str(run_settings.get(f"{PREFIX}scenario_file"))):  # only qualify.yml runs a reproducer
            typed, run_settings = series, {**command_line.with_home(settings(series.variables)), "part": defect}
    variables = {name: value for name, value in typed.variables.items() if name.startswith(prefixes)}
    variables |= referenced(variables | run_settings, inline_vars) | (disabled if needs_files else {})
    sources = [display_path(Path(source)) for source in inventory]
    return _as_record(dataclasses.replace(typed, inventory=sources, variables=variables), run_settings)


def record_typed(secrets: Secrets = NOTHING_KNOWN) -> RunCommand:
    """Return the command of a series or a comparison. Like that of a run, it has no variable of the user's own."""
    typed = command_line.typed().without_secrets()
    ours = {
        name: value
        for name, value in typed.variables.items()
        if (setting_of(name) or name in _ARGUMENTS or name.startswith(("ansible_", "@")))
        and setting_of(name) not in RISKY
    }
    variables = {
        name: value if secrets.without_values(str(value)) == str(value) else REMOVED
        for name, value in (ours | referenced(ours, typed.variables)).items()
    }
    return _as_record(dataclasses.replace(typed, variables=variables), {})


def _as_record(typed: shell.PlaybookCommand, run_settings: dict[str, object]) -> RunCommand:
    recorded: RunCommand = {
        "playbooks": list(typed.playbooks),
        "inventory": list(typed.inventory),
        "settings": run_settings,
        "options": list(typed.options),
        "variables": dict(typed.variables),
        "folder": caller_folder(),
        "root": os.geteuid() == 0,
    }
    if state_home := shell.shell().state_home:
        recorded["state_home"] = state_home
    return recorded


def repeating(recorded: RunCommand, without: t.Collection[str] = (), **variables: object) -> str:
    """Return the shell command that repeats a result of record_typed() from here, with other variables."""
    original = _from_record(recorded)
    kept = {name: value for name, value in original.variables.items() if name not in without}
    return dataclasses.replace(original, variables=kept).setting(**variables).text(sudo=recorded.get("root") or None)


def command(run: RunInfo) -> str:
    """Return the shell command that repeats a run. If none was recorded, reconstruct it from the run's metadata."""
    return _seeded(_recorded(run), run).text(sudo=_needs_root(run))


def global_command(run: RunInfo, per_node: int) -> str:
    """Return the shell command that puts ``per_node`` containers on each node of a run's cluster.

    Return "" if the run recorded no command, because its inventory and binary are then unknown.
    """
    if not run.get("command"):
        return ""
    load = plain_load(_recorded(run), run.get("scale", ""))
    return with_global_services(load, per_node).text(sudo=_needs_root(run))


def plain_load(original: shell.PlaybookCommand, scale: str) -> shell.PlaybookCommand:
    """Return a plain load test on the cluster of another command. It keeps the scale, which sizes the sandbox."""
    playbook = shell.playbook(f"load-{scale if scale in _SCALES else 'custom'}")
    return dataclasses.replace(with_only(original, _SETUP), playbooks=[playbook])


def with_global_services(load: shell.PlaybookCommand, per_node: int) -> shell.PlaybookCommand:
    """Return a load test whose services put ``per_node`` containers on each node."""
    return load.setting(services_file=shell.starter_file(GLOBAL_EXAMPLE), services=per_node)


def real_workers_command(run: RunInfo) -> str:
    """Return the command that repeats a run with real workers, or "". The user fills in WARREN, if it is unknown."""
    if not run.get("command"):
        return ""
    original, simulated = _recorded(run), "simulator" in run["marks"]
    had_endpoint = "endpoint" in map(setting_of, original.variables)
    derived = with_only(original, ALL - _HOLLOW - _WITHOUT_HOSTS - ({"binary"} if simulated else set()))
    if (simulated or had_endpoint) and "binary" not in map(setting_of, derived.variables):
        derived = derived.setting(warren_load_binary="WARREN")
    if had_endpoint:
        derived = dataclasses.replace(derived, inventory=[shell.starter_file(_SANDBOX)])
    sudo = had_endpoint or _in_sandbox(run) or _needs_root(run)
    return _seeded(derived.setting(warren_load_worker_kind="real"), run).text(sudo=sudo)


def qualify_command(run: RunInfo, program: t.Mapping[str, object]) -> str:
    """Return the command that qualifies a run's build. The user fills in WARREN, if it is unknown.

    ``program`` has the variables that name the build, if this playbook started the run.
    """
    original = command_line.typed() if program else _recorded(run)
    derived = with_only(original, _SETUP - {"endpoint", "managers"}).setting(**program)
    if "binary" not in map(setting_of, derived.variables) and "simulator" not in run["marks"]:
        derived = derived.setting(warren_load_binary="WARREN")
    derived = dataclasses.replace(derived, playbooks=[shell.playbook("qualify")])
    return derived.text(sudo=None if program else _needs_root(run))


def offered(finding: Finding, run: RunInfo) -> Finding:
    """Return a finding with the command that it offers, formatted for the present shell."""
    if finding.offer == CLEANUP:
        # A killed run recorded no command, but report.yml needs its inventory and settings too.
        recorded = run.get("command")
        sudo = recorded["root"] if recorded and "root" in recorded else _needs_root(run)
        text = follow_up("cleanup", _recorded(run) if recorded else None).text(sudo=sudo)
    elif finding.offer == PROFILE_VIEW:
        arguments = {
            **finding.arguments,
            "file": display_path(Path(_from_here(finding.arguments.get("file", ""), run.get("command")))),
        }
        text = shell.PlaybookCommand([shell.playbook("profile-view")], variables=arguments).text()
    elif finding.offer == REAL_WORKERS:
        text = real_workers_command(run)
    else:
        return finding
    because = "" if finding.because == dataclasses.replace(finding, because="").because else finding.because
    if not text:
        return dataclasses.replace(finding, because=because, advice=f"{finding.advice}.", command="", offer="")
    return dataclasses.replace(finding, because=because, command=text)


def relocate(document: Results, folder: Path) -> None:
    """Point a run's findings at the profiles in ``folder``, since results can be moved or downloaded."""
    for row in document["findings"]:
        if row.get("offer") == PROFILE_VIEW:
            arguments = row.setdefault("arguments", {})
            arguments["file"] = str(folder.absolute() / "profiles" / Path(arguments.get("file", "")).name)


def _seeded(repeated: shell.PlaybookCommand, run: RunInfo) -> shell.PlaybookCommand:
    """Return the command with the run's seed, if the run recorded one."""
    return repeated if run.get("seed") in (None, "") else repeated.setting(warren_load_seed=run.get("seed"))


def _in_sandbox(run: RunInfo) -> bool:
    inventories = (Path(source).name for source in (run["command"]["inventory"] if "command" in run else ()))
    return "sandbox" in (run.get("cluster"), *inventories) and "endpoint" not in map(
        setting_of, _recorded(run).variables
    )


def _needs_root(run: RunInfo) -> bool | None:
    """Return whether another run like this one needs root, or None if the present account will do."""
    root = run["command"].get("root") if "command" in run else None
    if root and "state_dir" in map(setting_of, _recorded(run).variables):
        return True
    if _in_sandbox(run) and root is not False:
        return None if "simulator" in run["marks"] else True
    return root


def _recorded(run: RunInfo) -> shell.PlaybookCommand:
    return _from_record(run.get("command") or _derive_command(run))


def _from_record(recorded: RunCommand) -> shell.PlaybookCommand:
    """Return a command with paths that are valid in the current folder."""
    variables = {
        f"@{_from_here(name[1:], recorded)}" if name.startswith("@") else name: (
            _from_here(value, recorded) if isinstance(value, str) and _is_path(name) else value
        )
        for name, value in (recorded.get("variables", {}) | recorded["settings"]).items()
    }
    inventory = [_from_here(str(source), recorded) for source in recorded["inventory"]]
    return shell.PlaybookCommand(
        [_playbook(_from_here(str(path), recorded)) for path in recorded["playbooks"]],
        [shell.starter_file(source) if source == _SANDBOX else source for source in inventory],
        variables,
        recorded.get("options", []),
        recorded.get("state_home", ""),
    )


def _is_path(variable: str) -> bool:
    return variable in _PATH_ARGUMENTS or setting_of(variable).endswith(_PATHS)


def _from_here(path: str, recorded: RunCommand | None) -> str:
    """Return how to name, in the current folder, a path that was given to a command."""
    folder = recorded.get("folder", "") if recorded else ""
    original = Path(folder, path)
    # A program's name may hold {arch}, and so need not exist.
    exists = os.path.exists(original.parent if "{" in original.name else original)
    return display_path(original) if path and exists and folder != caller_folder() else path


def _playbook(path: str) -> str:
    """Replace one of our playbooks with the collection's, if the caller has no copy of it."""
    is_starter = os.path.isfile(Path(COLLECTION, "starter", path))
    return shell.playbook(Path(path).stem) if is_starter and not os.path.exists(path) else path


def _derive_command(run: RunInfo) -> RunCommand:
    scenario, scale = str(run.get("scenario") or "load").replace("_", "-"), run.get("scale")
    run_settings = {name: run.get(name) for name in ("services", "replicas") if run.get(name)}
    if scenario == "load":
        playbook = f"load_{scale if scale in _SCALES else 'custom'}"
    else:
        playbook = scenario.replace("-", "_") if scenario in _scenarios_with_playbook() else "scenario"
        run_settings |= {f"{PREFIX}scale": scale} if scale in _SCALES else {}
        run_settings |= {f"{PREFIX}scenario_file": "FILE"} if playbook == "scenario" else {}
    if run.get("fail_at") not in (None, defaults.FAIL_AT):
        run_settings[f"{PREFIX}fail_at"] = run["fail_at"]
    if run.get("profiling"):
        run_settings[f"{PREFIX}profile"] = "true"
    inventory = _SANDBOX if run.get("cluster") == "sandbox" and "simulator" in run["marks"] else "INVENTORY"
    return {"playbooks": [f"warren.load.{playbook}"], "inventory": [inventory], "settings": run_settings}


def _scenarios_with_playbook() -> set[str]:
    playbooks = {path.stem.replace("_", "-") for path in Path(COLLECTION, "playbooks").glob("*.yml")}
    return playbooks & {path.stem for path in Path(COLLECTION, "roles/load/files/scenarios").glob("*.yml")}
