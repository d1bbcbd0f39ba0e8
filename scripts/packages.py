"""Installs Python packages into the virtual environment that runs it.

    .venv/bin/python scripts/packages.py -r FILE...

It uses uv, which takes a tenth of pip's time, and pip where uv fails. pip's settings (index, proxy, certificate, …)
apply to uv too.

constraints.txt names the versions and their hashes. If they are unavailable for this Python or index, the newest
versions that the requirements allow are installed. A package with a different hash is refused.

    .venv/bin/python scripts/packages.py --update

updates constraints.txt: the newest versions that are a week old, for all supported systems.
"""

from __future__ import annotations

import ast
import os
import re
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
COLLECTION = "collections/ansible_collections/warren/load"
CONSTRAINTS = ROOT / "constraints.txt"
PYTHON = (ROOT / ".python-version").read_text(encoding="utf-8").strip()
OLDEST_ON_HOSTS = "3.10"
# Later versions have no wheel for Intel Macs. Without the second line, uv would pin the older one for every system.
INTEL_MACS = """\
cryptography<49; sys_platform == "darwin" and platform_machine == "x86_64"
cryptography>=49; sys_platform != "darwin" or platform_machine != "x86_64"
"""
# ansible-core imports what current versions of cryptography warn about, in every run.
NO_WARNING = 'import warnings; warnings.filterwarnings("ignore", "DSA is deprecated")\n'
# A user cannot delete the folders that root creates. So in a user's environment, root writes no bytecode, and has its
# temporary files in its own home even if sudo keeps HOME. The collection's sudo_traces.py loads too late for that.
AS_ROOT = """\
import os, sys
if os.geteuid() == 0 and os.stat(sys.prefix).st_uid:
    sys.dont_write_bytecode = True
    home = os.path.expanduser("~root")
    if os.environ.get("HOME", home) != home and os.access(home, os.W_OK):
        os.environ.setdefault("ANSIBLE_LOCAL_TEMP", home + "/.ansible/tmp")
"""
# So the user compiles what a run imports. Compiling all packages would take several times as long.
COMPILE = """\
import compileall, re, sys
sys.dont_write_bytecode = False
import ansible
compileall.compile_dir(ansible.__path__[0], quiet=2, rx=re.compile("/ansible/(modules|galaxy|module_utils/facts)/"))
import ansible.cli.playbook, cryptography.x509, grpc.aio, hpack, jmespath, junit_xml
from google.protobuf import descriptor_pb2, json_format, timestamp_pb2
"""
OTHER_HASH = re.compile(r"Hash mismatch|DO NOT MATCH THE HASHES")

# For each pip setting, uv's environment variable and its separator for multiple values.
NAMES = {
    "index-url": ("UV_DEFAULT_INDEX", " "),
    "extra-index-url": ("UV_INDEX", " "),
    "find-links": ("UV_FIND_LINKS", ","),
    "trusted-host": ("UV_INSECURE_HOST", " "),
    "proxy": ("ALL_PROXY", " "),
    "cert": ("SSL_CERT_FILE", " "),
    "timeout": ("UV_HTTP_TIMEOUT", " "),
    "default-timeout": ("UV_HTTP_TIMEOUT", " "),
}


def pip_settings(listed: str) -> dict[str, str]:
    """Parse the output of `pip config list`, dropping section names. As in pip, variables (`:env:`) win."""
    lines = [line for line in listed.splitlines() if re.match(r"[\w:-]+\.[\w-]+=", line)]
    settings = {}
    for line in sorted(lines, key=lambda text: text.startswith(":env:")):
        place, _, quoted = line.partition("=")
        value = str(ast.literal_eval(quoted)) if quoted[:1] in "'\"" else quoted
        settings[place.rpartition(".")[2]] = " ".join(value.split())
    return settings


def uv_variables(settings: dict[str, str]) -> dict[str, str]:
    """The variables that make uv install from where pip would."""
    variables = {}
    for name, value in settings.items():
        if name not in NAMES:
            continue
        variable, between = NAMES[name]
        values = value.split()
        if name == "find-links":  # pip ignores a missing folder, but uv fails
            values = [place for place in values if "://" in place or Path(place).exists()]
        if values:
            variables[variable] = between.join(values)
    if "UV_INDEX" in variables:  # pip takes the best version of all indexes
        variables["UV_INDEX_STRATEGY"] = "unsafe-best-match"
    return variables


def callers_pip_settings() -> dict[str, str]:
    command = [sys.executable, "-m", "pip", "config", "list"]
    return pip_settings(subprocess.run(command, check=True, capture_output=True, text=True).stdout)


def installs(command: list[str], env: dict[str, str] | None = None) -> bool:
    """Return whether the command succeeded. Raises SystemExit if a package's hash differs from constraints.txt."""
    done = subprocess.run(command, env=env, stderr=subprocess.PIPE, text=True, check=False)
    print(done.stderr, end="", file=sys.stderr)
    if OTHER_HASH.search(done.stderr):
        raise SystemExit("A package is not the one that constraints.txt names, see above: nothing of it was installed.")
    return done.returncode == 0


def install_uv(pip: list[str]) -> bool:
    """Installs uv, using its pin in constraints.txt. uv then verifies all other packages."""
    named = re.search(r"^uv==.*\n(?:[ ].*\n)+", CONSTRAINTS.read_text(encoding="utf-8"), re.MULTILINE)
    with tempfile.NamedTemporaryFile("w", suffix=".txt", encoding="utf-8") as file:
        file.write(named[0] if named else "uv")
        file.flush()
        return installs([*pip, "-r", file.name]) or installs([*pip, "uv"])


def update(uv: list[str], env: dict[str, str]) -> int:
    """Writes constraints.txt, and from it the list of libraries that the collection copies to hosts."""
    command = [*uv, "pip", "compile", "--quiet", "--upgrade"]
    # After a week, most harmful releases have been withdrawn, and mirrors have the rest.
    command += ["--exclude-newer", "7 days"]
    command += ["--generate-hashes", "--no-annotate", "--custom-compile-command", "make constraints"]
    tests = [f"{COLLECTION}/tests/{name}requirements.txt" for name in ("", "lint-")]
    everything = ["--universal", "--python-version", PYTHON, "--output-file", str(CONSTRAINTS)]
    everything += ["requirements.txt", *tests, "-"]
    done = subprocess.run([*command, *everything], cwd=ROOT, env=env, input=INTEL_MACS, text=True, check=False)
    return done.returncode or pin_host_libraries(command, env)


def pin_host_libraries(command: list[str], env: dict[str, str]) -> int:
    """Writes libraries.txt: the tested versions of what hosts need, and dependencies that suit every host's Python."""
    # Only the controller needs the ansible, junit and plotly packages.
    requirements = (ROOT / COLLECTION / "requirements.txt").read_text(encoding="utf-8")
    names = "|".join(re.findall(r"^(?!ansible|junit|plotly)[\w-]+", requirements, re.MULTILINE))
    pin = rf"^(?!.*== 'darwin')(?:{names})==\S+"  # not the older ones for Intel Macs
    copied = "\n".join(re.findall(pin, CONSTRAINTS.read_text(encoding="utf-8"), re.MULTILINE))
    file = f"{COLLECTION}/roles/generator/files/libraries.txt"
    # Not --universal: pip evaluates markers with the controller's Python, not the host's.
    options = ["--python-version", OLDEST_ON_HOSTS, "--output-file", file, "-"]
    return subprocess.run([*command, *options], cwd=ROOT, env=env, input=copied, text=True, check=False).returncode


def main(arguments: list[str]) -> int:
    uv = [sys.executable, "-m", "uv"]
    settings = callers_pip_settings()
    env = os.environ | uv_variables(settings)
    if arguments == ["--update"]:
        return update(uv, env)
    at_start = f"{NO_WARNING}import sys; exec({AS_ROOT!r}, {{}})\n"  # Python runs only lines that begin with `import`
    Path(sysconfig.get_path("purelib"), "warren_load.pth").write_text(at_start, encoding="utf-8")
    if failed := install(arguments, uv if "no-index" not in settings else None, env):
        return failed
    # Only the speed of runs depends on this, so it may fail.
    subprocess.run([sys.executable, "-I", "-c", COMPILE], stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return 0


def install(arguments: list[str], uv: list[str] | None, env: dict[str, str]) -> int:
    pip = [sys.executable, "-m", "pip", "install", "--quiet"]
    if uv and install_uv(pip):
        command = [*uv, "pip", "install", "--quiet", "--python", sys.executable, *arguments]
        if installs([*command, "--constraint", str(CONSTRAINTS)], env):
            return 0
        print("Not all that constraints.txt names can be had here: the newest versions are taken.", file=sys.stderr)
        if installs(command, env):
            return 0
        print("uv failed; pip tries the same", file=sys.stderr)
    return subprocess.call([*pip, *arguments])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
