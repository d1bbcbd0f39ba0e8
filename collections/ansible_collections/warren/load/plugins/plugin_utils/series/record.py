# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stored record of a series: the order of its runs, and the runs that have ended."""

from __future__ import annotations

import dataclasses
import datetime
import random
import secrets
import statistics
from collections.abc import Collection, Mapping
from pathlib import Path

from ...module_utils.records import shapes
from ...module_utils.text import untrusted
from ..compare.sets import RunSet, read_set
from ..report.command import record_typed, relocate
from ..results.loader import load
from ..results.model import RunCommand
from ..results.plain_data import encode
from ..results.results_error import ResultsError, damaged
from ..results.run_folders import point_latest, prepare, series_folder, write
from ..results.stored_files import read_json
from ..settings.declarations import SETTINGS
from .migration import Ending, migrate

SCHEMA = 1
FILE = "series.json"
LARGE = "large"  # the folder of a comparison that has a series for each size of its large rounds
SIDES = {"ab": ("base", "new"), "repeat": ("",), "qualify": ()}
PARTS = "the parts"  # the input of qualify.yml that lists its runs
SEED_LIMIT = int(SETTINGS["seed"].maximum) + 1  # exclusive upper bound of warren_load_seed
DEFAULT_RUNS = 5  # default number of runs per side (base or new, in an A/B comparison)
MAX_RUNS, BUDGET = 12, 19.5 * 60  # ab.yml's default limits: runs per side, and total seconds
# Default limits of a side-by-side comparison. The budget leaves 30 of 300 s for set-up, tracing and the report.
# The two managers' timers are out of phase, so with fewer rounds, equal builds often end in `not enough runs`.
MIN_ROUNDS, MAX_ROUNDS, ROUNDS_BUDGET = 12, 20, 270.0
SIDE_BY_SIDE, SEQUENTIAL = "side by side", "sequential"


def names_in(values: Mapping[str, object], key: str) -> list[str]:
    """Return the names that an input of a series or a repeated option lists, or [] if it is absent."""
    names = values.get(key)
    return list(map(str, names)) if isinstance(names, list | tuple) else []


@dataclasses.dataclass(frozen=True)
class Attempt:
    """A finished run of a series.

    ``run`` is the run's id, or "" if it produced no results. ``error`` is set if it ended without a verdict.
    Both are empty if the other side of its round aborted.
    ``seconds`` is its duration. Two side-by-side runs are each assigned half of their shared duration.
    """

    side: str
    run: str
    error: str
    seconds: float


@dataclasses.dataclass
class Series:
    """A series of runs.

    ``given_runs`` is the number of runs that the user or a close call asked for, or None for the default.
    ``identity`` describes the series' inputs. The series can be resumed only if they are unchanged.
    ``method`` is "side by side" or "sequential" for an A/B comparison, and ``reason`` explains that choice. A series
    without a method is sequential.
    ``sizes`` names the large rounds that follow the small ones, and ``sized_by`` the options that ruled them out.
    ``overlap`` is the number of seconds that were saved because parts ran at the same time.
    ``command`` is the last one that started or resumed it. ``ending`` is None until that has made its last run.
    """

    folder: Path
    kind: str
    given_runs: int | None
    seed: int
    identity: dict[str, object]
    attempts: list[Attempt] = dataclasses.field(default_factory=list)
    method: str = ""
    reason: str = ""
    sizes: list[str] = dataclasses.field(default_factory=list)
    sized_by: list[str] = dataclasses.field(default_factory=list)
    min_rounds: int = MIN_ROUNDS
    overlap: float = 0.0
    command: RunCommand = dataclasses.field(default_factory=record_typed)
    ending: Ending | None = None

    @classmethod
    def new(cls, home: Path, kind: str, runs: int | None, seed: int | None, identity: dict[str, object]) -> Series:
        name = f"{kind}-{datetime.datetime.now(datetime.UTC):%Y%m%d-%H%M%S}-{secrets.token_hex(2)}"
        seed = secrets.randbelow(SEED_LIMIT) if seed is None else seed
        return cls(home / name, kind, runs, seed, identity, min_rounds=MIN_ROUNDS)

    @classmethod
    def find(cls, home: Path, kind: str, name: str) -> Series:
        """Load the series to resume by its id, its path, or ``latest``. Raises ResultsError."""
        folders = (
            [series_folder(home, f"latest-{kind}")] if name == "latest" else [home / name, Path(name).expanduser()]
        )
        path = next((folder / FILE for folder in folders if (folder / FILE).is_file()), None)
        if path is None:
            recent = ", ".join(sorted((file.parent.name for file in home.glob(f"{kind}-*/{FILE}")), reverse=True)[:3])
            remedy = f"name one of {recent}" if recent else "leave it out"
            raise ResultsError(f"resume is {name!r}, but {home} has no such series of {kind}.yml: {remedy}.")
        return cls.read(path.parent, [kind])

    @classmethod
    def read(cls, folder: Path, kinds: Collection[str] = tuple(SIDES)) -> Series:
        """Load the series in ``folder``, which must be of one of ``kinds``. Raises ResultsError."""
        path = folder / FILE
        try:
            content = shapes.load(dict[str, object], read_json(path))
            if content.get("schema", SCHEMA) != SCHEMA or ("kind" in content and content["kind"] not in list(kinds)):
                raise ResultsError(
                    f"{path} is from another playbook or a later release: use the playbook and release that started it."
                )
            saved = migrate(content)
        except OSError as error:
            raise ResultsError(f"{path} cannot be read ({error.strerror}): name another series.") from error
        except untrusted.TooLarge as error:
            raise ResultsError(str(error)) from error
        except ValueError as error:
            raise damaged(path, error) from error
        return cls(
            folder.resolve(),
            saved["kind"],
            saved["given_runs"] and int(saved["given_runs"]),
            int(saved["seed"]),
            saved["identity"],
            [Attempt(row["side"], row["run"], row["error"], row["seconds"]) for row in saved["attempts"]],
            saved["method"],
            saved["reason"],
            saved["sizes"],
            saved["sized_by"],
            min_rounds=int(saved["min_rounds"]),
            overlap=saved["overlap"],
            command=saved["command"] or record_typed(),
            ending=saved["ending"],
        )

    def part(self, name: str, rounds: int) -> Series:
        """Return the series of large rounds that has this name, with the rounds that it has made so far."""
        folder = self.folder / LARGE / name
        if (folder / FILE).is_file():
            return self.find(folder.parent, self.kind, name)
        return Series(folder, self.kind, rounds, self.seed, self.identity, method=self.method, command=self.command)

    @property
    def _is_part(self) -> bool:
        return self.folder.parent.name == LARGE and (self.folder.parents[1] / FILE).is_file()

    @property
    def id(self) -> str:
        """The name of the series. That of a part begins with the name of its comparison and a slash."""
        return "/".join(self.folder.parts[-3 if self._is_part else -1 :])

    def save(self) -> None:
        """Write the series to disk, and point the ``latest-<kind>`` link at its folder."""
        prepare(self.folder)
        fields = {name: value for name, value in dataclasses.asdict(self).items() if name != "folder"}
        write(self.folder / FILE, encode({"schema": SCHEMA, **fields}))
        if not self._is_part:
            point_latest(self.folder, f"latest-{self.kind}")

    def end(self, ending: Ending) -> Ending:
        """Store what the report needs besides the runs, and return it."""
        self.ending = ending
        self.save()
        return ending

    @property
    def at_once(self) -> int:
        """The number of runs that start together."""
        return 2 if self.method == SIDE_BY_SIDE else 1

    def counted(self) -> list[Attempt]:
        """Return the runs that need no repeat. A comparison repeats each run or round that ended in an error."""
        batches = (self.attempts[index : index + self.at_once] for index in range(0, len(self.attempts), self.at_once))
        return [
            attempt
            for batch in batches
            if self.kind != "ab" or not any(attempt.error for attempt in batch)
            for attempt in batch
        ]

    def without_crashed_parts(self) -> list[Attempt]:
        """Return the attempts that a resumed series keeps. A part whose playbook did not reach its end runs again."""
        return [attempt for attempt in self.attempts if not (self.kind == "qualify" and self._has_crashed(attempt))]

    def _has_crashed(self, attempt: Attempt) -> bool:
        if not (attempt.run and attempt.error):
            return bool(attempt.error)
        try:
            return "incomplete" in load(self.folder / attempt.side / attempt.run / "results.json")["run"]
        except ResultsError:
            return True

    def pending(self) -> list[str]:
        """Return the sides that the remaining runs test, in execution order."""
        order = self.order()
        for attempt in self.counted():
            if attempt.side in order:
                order.remove(attempt.side)
        return order

    @property
    def seconds(self) -> float:
        """The time that the finished runs took together."""
        return sum(attempt.seconds for attempt in self.attempts) - self.overlap

    @property
    def mean_run_seconds(self) -> float | None:
        """The mean seconds per run, or None until a run has ended with a verdict."""
        times = [attempt.seconds for attempt in self.counted() if not attempt.error]
        return statistics.fmean(times) if times else None

    @property
    def max_runs(self) -> int:
        """The most runs per side that a comparison makes unless the user asks for more."""
        return MAX_ROUNDS if self.method == SIDE_BY_SIDE else MAX_RUNS

    @property
    def runs(self) -> int:
        """The number of runs per side. The default depends only on how long runs take, never on their results."""
        min_runs, budget = (self.min_rounds, ROUNDS_BUDGET) if self.method == SIDE_BY_SIDE else (DEFAULT_RUNS, BUDGET)
        if self.given_runs or self.kind != "ab" or not self.mean_run_seconds:
            return self.given_runs or min_runs
        runs_done = len(self.counted())
        seconds_left = budget - self.seconds
        runs_that_fit = runs_done + max(0, int(seconds_left / self.mean_run_seconds))
        return max(min_runs, min(self.max_runs, runs_that_fit // 2), (runs_done + 1) // 2)

    def order(self) -> list[str]:
        """Return the side (such as base or new) that each run tests, in execution order.

        The runs form ABBA or BAAB blocks, which cancel out a steady drift in the host's speed. Adding runs does not
        reorder the earlier ones. In side-by-side mode, each pair runs at the same time.
        """
        sides = SIDES[self.kind]
        if not sides:
            return names_in(self.identity, PARTS)
        rng = random.Random(self.seed)
        order: list[str] = []
        while len(order) < self.runs * len(sides):
            pair = rng.sample(sides, len(sides))
            order += [*pair, *reversed(pair)]
        return order[: self.runs * len(sides)]

    def position(self, side: str) -> int:
        """Return the index in order() of a side's next run. A part keeps its place in the plan, whenever it runs."""
        return self.order().index(side) if self.kind == "qualify" else len(self.counted())

    def next_seed(self, side: str = "") -> int:
        """Return the next run's random seed. Both runs of an A/B pair share a seed, so their call schedules match."""
        return (self.seed + self.position(side) // (len(SIDES[self.kind]) or 1)) % SEED_LIMIT

    def log(self, index: int, side: str) -> Path:
        """Return the file for the output of the attempt that has this index. A part has only one file."""
        number = self.position(side) if self.kind == "qualify" else index // self.at_once
        name = f"{number + 1:02d}-{'round' if self.method == SIDE_BY_SIDE else side}"
        return self.folder / "logs" / f"{name.rstrip('-')}.log"

    def results(self, side: str) -> RunSet:
        """Load the runs of one side. A run whose files are missing or damaged counts as an error."""
        runs = RunSet()
        for index, attempt in enumerate(self.attempts):
            if attempt.side != side or not (attempt.run or attempt.error):
                continue
            try:
                loaded = read_set([self.folder / side / attempt.run / "results.json"] if attempt.run else [])
            except ResultsError as error:
                loaded = RunSet(errors=[attempt.error or error.problem])
            for document in (*loaded.documents, *loaded.broken):
                relocate(document, self.folder / side / attempt.run)
            if attempt.error and not loaded.errors:
                loaded = RunSet(errors=[attempt.error])
            runs += dataclasses.replace(loaded, logs=dict.fromkeys(loaded.errors, self.log(index, side)))
        if program := str(self.identity.get(f"{side}_binary") or ""):
            runs.program = program if program.isalpha() else f"sha256 {program[:12]}"  # the simulator has no checksum
        return runs
