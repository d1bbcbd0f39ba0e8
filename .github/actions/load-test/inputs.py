"""Validates the action's inputs, and turns them into arguments of ansible-playbook."""

from __future__ import annotations

import dataclasses
import json
import os
import re
from collections.abc import Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
SCENARIOS = ROOT / "collections/ansible_collections/warren/load/roles/load/files/scenarios"
SIMULATOR = "simulator"
PROVIDERS = ("netns", "lima")
HOST_COUNTS = ("managers", "workers", "generators")
WORKER_KIND = "warren_load_worker_kind"
RESERVED = {
    "warren_load_binary": "the input binary",
    "new_binary": "the input binary",
    "base_binary": "the input base-binary",
    "playbook": "the input playbook",
    "warren_load_results_dir": "the output results",
}
REPRODUCERS = Path(__file__).parents[3] / "collections/ansible_collections/warren/load/roles/load/files/defects"


def _has_real_workers(part: str) -> bool:
    """Whether a part of qualify.yml, which may be the reproducer of a known defect, runs containers."""
    reproducer = REPRODUCERS / f"{part}.yml"
    if reproducer.is_file():
        return "worker_kind: real" in reproducer.read_text(encoding="utf-8")
    return part in ("worker", "hybrid")


class ActionError(Exception):
    """The load test cannot start. The message is for the user."""


@dataclasses.dataclass(frozen=True)
class Inputs:
    binary: str
    base_binary: str
    playbook: str
    inventory: str
    settings: str
    timeout_minutes: str
    worker_kind: str = ""
    fixed: str = ""

    @classmethod
    def read(cls, environment: Mapping[str, str]) -> Inputs:
        names = (field.name for field in dataclasses.fields(cls))
        values = {name: environment.get(f"INPUT_{name.upper()}", "").strip() for name in names}
        return cls(**values | {"inventory": values["inventory"] or "sandbox"})

    @property
    def name(self) -> str:
        """What is run, in characters that an artifact's name may contain."""
        return "ab" if self.base_binary else re.sub(r"[^\w-]", "", Path(self.playbook).stem)[:40] or "load-small"

    @property
    def needs_root(self) -> bool:
        return self.inventory == "netns" or (self.inventory == "sandbox" and self._has_real_binary)

    @property
    def runs_containers(self) -> bool:
        """Whether the runner itself is to run real workers."""
        kinds = [self.worker_kind] if self.worker_kind else self._values_in_settings(WORKER_KIND)
        is_asked_for = kinds[-1].startswith("real") if kinds else self._qualifies_a_worker()
        return self.needs_root and self._has_real_binary and is_asked_for

    def _qualifies_a_worker(self) -> bool:
        parts = self._values_in_settings("part")
        has_part = not parts or any(map(_has_real_workers, re.findall(r"[\w-]+", parts[-1])))
        return self.name == "qualify" and self.inventory == "sandbox" and has_part

    @property
    def _has_real_binary(self) -> bool:
        return bool({self.binary, self.base_binary} - {"", SIMULATOR})

    def _values_in_settings(self, name: str) -> list[str]:
        """The values in the order of the lines. Files are only searched, since no YAML parser is installed yet."""
        values = []
        for line in map(str.strip, self.settings.splitlines()):
            text = line
            if line.startswith("@") and os.path.isfile(path := os.path.expanduser(line[1:])):
                text = Path(path).read_text(encoding="utf-8", errors="replace")
            values += re.findall(rf"""^[^#\n]*\b{name}["']?\s*[:=]\s*["']?([^#\n]*)""", text, re.MULTILINE)
        return values

    def timeout(self) -> float:
        """The time limit in seconds, or 0 for none."""
        if self.timeout_minutes and not (
            re.fullmatch(r"\d{1,5}(\.\d+)?", self.timeout_minutes) and float(self.timeout_minutes)
        ):
            raise ActionError(f"The input timeout-minutes is {self.timeout_minutes!r}: give a number, such as 30.")
        return 60 * float(self.timeout_minutes or 0)

    def load_test(self, results: Path) -> list[str]:
        """The arguments for the load test or comparison. Makes the binaries executable."""
        inventory, settings = self.inventory_option(), self._settings(host_counts=self.inventory not in PROVIDERS)
        playbook = self._playbook()
        if not self.binary and (self.base_binary or self.inventory in ("sandbox", *PROVIDERS)):
            raise ActionError(f"The input binary is empty: give the path of a Warren binary, or {SIMULATOR}.")
        if self.base_binary and playbook == ROOT / "playbooks/qualify.yml":
            raise ActionError(
                "The playbook qualify tests one binary: leave out base-binary, or compare in another job."
            )
        _make_executable("binary", self.binary)
        _make_executable("base-binary", self.base_binary)
        variables = {"warren_load_binary": self.binary}
        if self.base_binary:
            variables = {"base_binary": self.base_binary, "new_binary": self.binary}
            variables["playbook"] = str(playbook) if self.playbook else ""
            playbook = ROOT / "playbooks/ab.yml"
        if self.inventory in PROVIDERS:  # hosts-up uses the settings about hosts, so the load test need not refuse them
            variables["_load_hosts_created"] = "true"
        return [str(playbook), inventory, *settings, _extra_vars(**variables, warren_load_results_dir=str(results))]

    def helper(self, playbook: str, **variables: str) -> list[str]:
        """The arguments for hosts-up, hosts-down or cleanup."""
        settings = self._settings(host_counts=playbook == "hosts-up")
        if playbook == "hosts-up" and self.inventory == "lima" and (scale := self._scale()):
            settings.insert(0, _extra_vars(scale=scale))  # the VMs are sized for the load
        # With load_series, a playbook ignores the options of a series, also those in a file of settings.
        variables |= {"load_series": "ab" if self.base_binary else ""}
        extra_vars = _extra_vars(**variables, warren_load_binary="" if playbook == "hosts-down" else self.binary)
        return [str(ROOT / f"playbooks/{playbook}.yml"), self.inventory_option(), *settings, extra_vars]

    def inventory_option(self) -> str:
        if self.inventory in ("sandbox", *PROVIDERS):
            return f"--inventory={ROOT / 'inventories' / self.inventory}"
        if not os.path.exists(self.inventory):
            raise ActionError(
                f"The input inventory is {self.inventory!r}: give sandbox, netns, lima, or the path of an inventory."
            )
        return f"--inventory={self.inventory}"

    def _scale(self) -> str:
        """The scale that the shipped playbook sets, if any."""
        playbook = self._playbook()
        shipped = playbook.parent == ROOT / "playbooks" and playbook.stem.startswith("load-")
        return playbook.stem.removeprefix("load-") if shipped else ""

    def _playbook(self) -> Path:
        if os.path.isfile(self.playbook):
            return Path(self.playbook).absolute()
        known = {
            path.stem: path
            for path in sorted(ROOT.glob("playbooks/*.yml"))
            if path.stem.startswith("load-") or path.stem in ("qualify", "scenario") or (SCENARIOS / path.name).exists()
        }
        name = self.playbook.removeprefix("playbooks/").removesuffix(".yml") or "load-small"
        if name not in known:
            raise ActionError(
                f"The input playbook is {self.playbook!r}: give the path of a load test, or one of {', '.join(known)}."
            )
        return known[name]

    def _settings(self, host_counts: bool) -> list[str]:
        options = []
        for number, line in enumerate(map(str.strip, self.settings.splitlines()), 1):
            name, equals, value = map(str.strip, line.partition("="))
            if not line or line.startswith("#"):
                continue
            if line.startswith("@"):
                options.append(f"--extra-vars={line}")
            elif not (equals and re.fullmatch(r"[\w-]+", name)):  # the line is not quoted: it may hold a secret
                raise ActionError(f"Line {number} of the input settings is invalid: write name=value or @file.yml.")
            elif name in RESERVED:
                raise ActionError(f"The input settings cannot set {name}: use {RESERVED[name]} instead.")
            elif host_counts or name not in HOST_COUNTS:
                options.append(f"--extra-vars={json.dumps({name: value})}")  # the playbook checks an empty value
        if self.worker_kind not in ("", "real", "hollow"):
            raise ActionError(f"The input worker-kind is {self.worker_kind!r}: give real or hollow.")
        from_inputs = {
            WORKER_KIND: self.worker_kind,
            "warren_load_fixed": ",".join(self.fixed.replace(",", " ").split()),
        }
        return options + [_extra_vars(**{name: value}) for name, value in from_inputs.items() if value]


def _extra_vars(**variables: str) -> str:
    """As JSON, because Ansible splits name=value at spaces."""
    return f"--extra-vars={json.dumps({name: value for name, value in variables.items() if value})}"


def _make_executable(name: str, binary: str) -> None:
    """Files lose their permissions in an artifact."""
    if binary in ("", SIMULATOR) or re.match(r"https?://", binary):
        return
    paths = {os.path.expanduser(binary.replace("{arch}", architecture)) for architecture in ("amd64", "arm64")}
    files = [path for path in paths if os.path.isfile(path)]
    if not files:
        raise ActionError(
            f"The input {name} is {binary!r}, which is not a file: download the binary in an earlier step, and give "
            "its path."
        )
    for path in files:
        try:
            if not os.access(path, os.X_OK):
                os.chmod(path, os.stat(path).st_mode | 0o111)
        except OSError as error:
            raise ActionError(
                f"The input {name} cannot be made executable ({error.strerror}): run chmod +x on it in an earlier step."
            ) from error
