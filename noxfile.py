"""The checks and tests of this repository.

`make test` runs those with the tag `test` in the order of this file, and `make test-rest` those with the tag `rest`
(scripts/run_sessions.py). CI runs both, and leaves the tag `long` to `make test-long`. Sessions whose tests keep every
core busy run alone, because clusters miss deadlines if they wait long for a CPU. The others run side by side.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

import nox

nox.needs_version = ">=2026.10"  # runs sessions side by side
PYTHON = f"{sys.version_info.major}.{sys.version_info.minor}"
ENVDIR = f".cache/nox/{PYTHON}"
nox.options.envdir = ENVDIR
nox.options.sessions = ["ruff", "yamllint", "mypy", "unit"]

ROOT = Path(__file__).parent
COLLECTION = "collections/ansible_collections/warren/load"
TESTS = f"{COLLECTION}/tests"
# Seconds after which a test fails with its stack, so that a hang is reported by name.
TIMEOUT, LONG_TIMEOUT = 600, 1800
# These integration tests start first. If one started last, it would still be running while the other cores are idle.
SLOW_FILES = ("test_containers", "test_scenarios", "test_ssh_journey")
UNIT = ("scripts", f"{TESTS}/unit")
JOURNEY = f"{TESTS}/integration/test_standalone.py"
# The parts of `make test-long`. Integration tests that no part names belong to long-runs.
LONG_INTEGRATION = {
    "clouds": ("aws_guide", "clouds", "lima_hosts"),
    "hosts": (
        *(
            "ab_hosts",
            "binary",
            "companions",
            "containers",
            "edit_and_build",
            "fleet_hosts",
            "generators",
            "host_keys",
            "mixed_accounts",
            "netns_clusters",
            "netns_hosts",
        ),
        *("odd_hosts", "own_cluster", "series_hosts", "ssh_hosts", "stock_hosts", "systemd_cluster", "upgrade"),
    ),
    "manual": (
        *("ab", "examples", "github_action", "installed"),
        *("macos_controller", "ordinary_account", "ssh_guide", "workflows"),
    ),
}
NOT_AT_HAND = 77  # exit code of a benchmark that cannot run here


def pytest(session: nox.Session, *arguments: str, prefix: Sequence[str] = (), timeout: int = TIMEOUT) -> None:
    """Runs tests. What failed ones printed is in the JUnit file; scripts/run_sessions.py shows the end of it."""
    junit = [f"--junitxml={ROOT}/.cache/logs/{session.name}.xml", "-ojunit_family=xunit1", "-ojunit_logging=all"]
    quiet = ["-q", "-rfE", "--tb=short", "--show-capture=no", "-ojunit_log_passing_tests=false"]
    # If the timeout's signal does not end a test, its worker exits. A restarted worker would run that test again.
    hung = [f"--timeout={timeout}", f"-ofaulthandler_timeout={timeout + 120}", "-ofaulthandler_exit_on_timeout=true"]
    hung.append("--max-worker-restart=0")
    session.run(*prefix, "python", "-m", "pytest", *junit, *quiet, *hung, *arguments, *session.posargs)


@nox.session(python=False, tags=["test", "integration"])
def journey(session: nox.Session) -> None:
    """The collection is built and installed, and runs load-small. That needs one core, so the linters get the other."""
    pytest(session, JOURNEY, "-m=not long", "--basetemp=.cache/journey")


@nox.session(python=False, tags=["test", "lint", "check"])
def ruff(session: nox.Session) -> None:
    session.run("ruff", "check")
    session.run("ruff", "format", "--check")


@nox.session(python=False, tags=["test", "lint", "check"])
def reuse(session: nox.Session) -> None:
    """Every file has a licence and a copyright."""
    session.run("reuse", "lint", "--lines")


@nox.session(python=False, tags=["test", "lint", "check"])
def changelog(session: nox.Session) -> None:
    session.chdir(COLLECTION)
    session.run("antsibull-changelog", "lint")
    session.run("antsibull-changelog", "lint-changelog-yaml", "changelogs/changelog.yaml")


@nox.session(python=False, tags=["test", "lint", "check"])
def yamllint(session: nox.Session) -> None:
    session.run("yamllint", "--strict", ".")


@nox.session(python=False, tags=["test", "lint", "check"])
def imports(session: nox.Session) -> None:
    """The layers of module_utils and plugin_utils, which pyproject.toml lists."""
    search_path = f"{ROOT}/collections:{ROOT}/scripts"
    session.run("lint-imports", "--no-cache", "--no-logo", env={"PYTHONPATH": search_path})


@nox.session(python=False, tags=["test", "lint", "check"])
def mypy(session: nox.Session) -> None:
    session.run("mypy")


@nox.session(python=False, tags=["test", "lint"])
def collect(session: nox.Session) -> None:
    """Imports the unit tests. In a fresh clone, each of their workers would otherwise compile them all."""
    session.run("python", "-m", "pytest", "--collect-only", "-qq", *UNIT, silent=True)


def unit_tests(session: nox.Session, *selection: str) -> None:
    pytest(session, "-n3", "--dist=worksteal", "-q", *selection)


@nox.session(python=False, tags=["check"], allow_parallel=False)
def unit(session: nox.Session) -> None:
    """All unit tests; with `-- --cov` their coverage."""
    unit_tests(session, *UNIT)


@nox.session(name="unit-quick", python=False, tags=["test"], allow_parallel=False)
def unit_quick(session: nox.Session) -> None:
    unit_tests(session, *UNIT, "-m=not slow")


@nox.session(name="unit-slow", python=False, tags=["rest"], allow_parallel=False)
def unit_slow(session: nox.Session) -> None:
    unit_tests(session, *UNIT, "-m=slow")


@nox.session(python=False, tags=["rest"], allow_parallel=False)
def contract(session: nox.Session) -> None:
    """What the simulator must have in common with Warren; with WARREN_BINARY=PATH against the real program too."""
    pytest(session, "-n3", "--dist=loadfile", f"{TESTS}/contract", "-m=not long")


@nox.session(python=False, tags=["rest"], allow_parallel=False)
def survival(session: nox.Session) -> None:
    """Runs that meet failures: killed processes, full disks, interrupted controllers."""
    pytest(session, "-n3", "--dist=worksteal", f"{TESTS}/survival", "-m=not long", "--basetemp=.cache/survival")


@nox.session(python=False, tags=["rest"], allow_parallel=False)
def integration(session: nox.Session) -> None:
    """Whole playbooks."""
    files = sorted((ROOT / TESTS).glob("integration/test_*.py"), key=lambda file: (file.stem not in SLOW_FILES, file))
    spread = ["-n3", "--dist=loadfile", "--no-loadscope-reorder"]
    names = [str(file.relative_to(ROOT)) for file in files if file != ROOT / JOURNEY]
    # The journeys run several playbooks each, and take 10 minutes on a busy machine.
    pytest(session, *spread, *names, "-m=not long", "--basetemp=.cache/integration", timeout=2 * TIMEOUT)


@nox.session(name="ansible-lint", python=False, tags=["rest", "lint"])
def ansible_lint(session: nox.Session) -> None:
    session.run("ansible-lint", "--offline", *session.posargs)


@nox.session(python=False, tags=["rest"])
def sanity(session: nox.Session) -> None:
    """ansible-test sanity, without containers."""
    session.chdir(COLLECTION)
    session.run("ansible-test", "sanity", "--python", PYTHON, "--color", "no", *session.posargs)


# These scenarios send load. In `make test-rest`, the integration and survival tests cover that.
LONG_SCENARIOS = ("interrupted", "load-small", "verdict-flips")


def molecule(scenario: str) -> None:
    tags = ["long", "long-molecule"] if scenario in LONG_SCENARIOS else ["rest", "molecule"]

    @nox.session(name=f"molecule-{scenario}", python=False, tags=tags, allow_parallel=scenario not in LONG_SCENARIOS)
    def session_of_scenario(session: nox.Session) -> None:
        command = ["molecule", "-c", ".config/molecule/config.yml", "test", "--scenario-name", scenario]
        session.run(*command)


for file in sorted(ROOT.glob("molecule/*/molecule.yml"), reverse=True):
    molecule(file.parent.name)


@nox.session(python=False, allow_parallel=False)
def macos(session: nox.Session) -> None:
    """Unit, contract and survival tests in the stand-in for macOS. The integration tests run a sample of them there."""
    stand_in = ["python", "-m", "ansible_collections.warren.load.tests.support.macos.stand_in"]
    folders = ["scripts", *(f"{TESTS}/{name}" for name in ("unit", "contract", "survival"))]
    prefix = ["env", f"PYTHONPATH={ROOT}/collections", *stand_in, "env", "-u", "PYTHONPATH"]
    pytest(session, "-n2", "--dist=loadfile", *folders, "-m=not long", prefix=prefix)


@nox.session(name="collection-checks", python=False, tags=["rest", "lint"])
def collection_checks(session: nox.Session) -> None:
    """Documentation, action groups and unwanted files, by antsibull-nox."""
    command = ["nox", "-f", f"{COLLECTION}/noxfile.py", "--envdir", str(ROOT / ENVDIR), "-R"]
    said = session.run(*command, silent=True) or ""
    session.log(said)
    if "Skip" in said:  # antsibull-nox succeeds even if it skips a check
        session.error("antsibull-nox skipped a check")


@nox.session(name="galaxy-importer", venv_backend="uv|virtualenv", tags=["rest", "lint"])
def galaxy_importer(session: nox.Session) -> None:
    """What Galaxy does with a new version. It needs an older attrs than nox."""
    session.install("galaxy-importer>=0.4.30")
    session.run("python", "scripts/tarball.py")


def long_part(name: str, *paths: str) -> None:
    """Defines the session long-NAME."""
    # In these parts one file has most of the tests, so the workers must share it.
    spread = "worksteal" if name in ("survival", "clouds") else "loadfile"

    @nox.session(name=f"long-{name}", python=False, tags=["long"], allow_parallel=False)
    def session_of_part(session: nox.Session) -> None:
        pytest(session, "-n3", f"--dist={spread}", *paths, "-m=long", timeout=LONG_TIMEOUT)


def integration_files(names: Sequence[str]) -> list[str]:
    return [f"{TESTS}/integration/test_{name}.py" for name in names]


long_part("contract", f"{TESTS}/contract")
long_part("survival", f"{TESTS}/survival")
for part, names in LONG_INTEGRATION.items():
    long_part(part, *integration_files(names))
NAMED = integration_files([name for names in LONG_INTEGRATION.values() for name in names])
long_part("runs", f"{TESTS}/integration", *(f"--ignore={path}" for path in NAMED))


@nox.session(python=False)
def coverage(session: nox.Session) -> None:
    """Runs CI's tests with their forks and subprocesses traced, and lists the controller's statements that none ran."""
    folder = ROOT / ".cache/coverage"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    folder.chmod(0o1777)  # some tests switch to another user
    settings = {"COVERAGE_RCFILE": str(ROOT / ".config/coverage.toml"), "COVERAGE_FILE": str(folder / "data")}
    tests = session.posargs or ["journey", "unit", "contract", "survival", "integration", "molecule"]
    traced = settings | {"COVERAGE_PROCESS_START": settings["COVERAGE_RCFILE"]}
    try:
        session.run("python", "scripts/run_sessions.py", *tests, env=traced)
    finally:
        session.run("coverage", "combine", "--quiet", env=settings)
        session.run("coverage", "report", env=settings)


@nox.session(python=False)
def confusion(session: nox.Session) -> None:
    """How often verdicts are right, with and without defects. Updates tests/benchmark/README.md."""
    environment = {"PYTHONPATH": os.path.abspath("collections")}
    session.run("python", "-m", "ansible_collections.warren.load.tests.confusion", *session.posargs, env=environment)


@nox.session(python=False)
def fuzz(session: nox.Session) -> None:
    """Gives every parser 10 000 inputs that nobody wrote, or with `-- NAME...` some of them."""
    environment = {"PYTHONPATH": os.path.abspath("collections")}
    session.run("python", "-m", "ansible_collections.warren.load.tests.fuzz", *session.posargs, env=environment)


@nox.session(python=False)
def kills(session: nox.Session) -> None:
    """What kill -9 at a random moment costs, in many runs; with `-- --runs N --seed N` as many, or to go on."""
    environment = {"PYTHONPATH": os.path.abspath("collections")}
    session.run("python", "-m", "ansible_collections.warren.load.tests.kills", *session.posargs, env=environment)


@nox.session(python=False)
def benchmark(session: nox.Session) -> None:
    """Runs the benchmarks of tests/benchmark, or with `-- NAME [ARGUMENT...]` one of them."""
    every = [[file.stem] for file in sorted((ROOT / TESTS / "benchmark").glob("bench_*.py"))]
    lines, failed = [], []
    for name, *arguments in [session.posargs] if session.posargs else every:
        command = [sys.executable, "-m", f"ansible_collections.warren.load.tests.benchmark.{name}", *arguments]
        session.log(name)
        started = time.monotonic()
        code = subprocess.call(command, env=os.environ | {"PYTHONPATH": str(ROOT / "collections")})
        outcome = {0: "holds", NOT_AT_HAND: "skipped"}.get(code, "FAILED")
        lines.append(f"{name:<24} {time.monotonic() - started:6.0f} s  {outcome}")
        failed += [name] if outcome == "FAILED" else []
    print("", *lines, sep="\n", flush=True)
    if failed:
        session.error(f"These benchmarks failed or exceeded a limit: {', '.join(failed)}")
