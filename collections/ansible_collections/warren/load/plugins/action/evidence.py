# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inspect a node, and fetch the archive of its logs. Documented in plugins/modules/evidence.py."""

from __future__ import annotations

import contextlib
import io
import tarfile
import time
import zlib
from pathlib import Path

from ansible.errors import AnsibleError

from ..module_utils.node.state.state_folder import NAME
from ..module_utils.text import untrusted
from ..module_utils.text.masking import Secrets
from ..plugin_utils.actions.fetching import fetch
from ..plugin_utils.actions.unreachable_hosts import ReachingAction
from ..plugin_utils.results import sudo_owner
from ..plugin_utils.results.file_masking import mask_file_content
from ..plugin_utils.results.redaction import collect_secrets

# Maximum size of an unpacked archive. An archive holds only the last 8 MB of each log.
MAX_UNPACKED_BYTES = 256 * untrusted.MEGABYTE
MAX_FILES = 2000  # maximum files in an archive


class ActionModule(ReachingAction):
    def act(self, task_vars: dict[str, object]) -> dict[str, object]:
        """Run the module, and move its archive to the controller."""
        result = dict(self._execute_module(task_vars=task_vars))
        archive = result.pop("archive", None)
        if archive is None:
            return result
        target = Path(str(self._task.args["fetch_to"])).expanduser()
        try:
            sudo_owner.make_folder(target.parent, 0o700)
            target.touch(mode=0o600)
            fetch(self, archive, target, MAX_UNPACKED_BYTES)
            if _mask_archive(target, collect_secrets(task_vars, self._templar.template)):
                sudo_owner.hand_over(target)
                result["fetched"] = str(target)
            else:
                target.unlink()
        except (AnsibleError, OSError, EOFError, ValueError, tarfile.TarError, zlib.error) as error:
            with contextlib.suppress(OSError):  # the file, or even its folder, may not have been created
                target.unlink()
            result["unavailable"] = " ".join(str(error).split())
        finally:
            self._low_level_execute_command(f"rm -f {self._connection._shell.quote(archive)}")
        return result


def _mask_archive(path: Path, secrets: Secrets) -> int:
    """Rewrite the archive to mask the secrets that only the controller knows. Return its number of files."""
    tar_bytes, packed = untrusted.decompress(path.read_bytes(), path.name, MAX_UNPACKED_BYTES), io.BytesIO()
    with (
        tarfile.open(fileobj=io.BytesIO(tar_bytes), mode="r:") as source,
        tarfile.open(fileobj=packed, mode="w:gz", compresslevel=6) as target,
    ):
        for number, entry in enumerate(source):
            content = source.extractfile(entry) if entry.isfile() and not entry.issparse() else None
            if content is None or number >= MAX_FILES or not NAME.fullmatch(entry.name):
                raise ValueError(
                    f"{path.name} is not a warren.load archive: check which program wrote the file on the host that "
                    "it came from"
                )
            text = untrusted.sanitise_text(content.read().decode("utf-8", "replace"))
            masked = mask_file_content(entry.name, text.encode("utf-8", "replace"), secrets)
            safe_entry = tarfile.TarInfo(entry.name)
            safe_entry.size, safe_entry.mtime, safe_entry.mode = len(masked), int(time.time()), 0o600
            target.addfile(safe_entry, io.BytesIO(masked))
        file_count = len(target.getmembers())
    path.write_bytes(packed.getvalue())
    return file_count
