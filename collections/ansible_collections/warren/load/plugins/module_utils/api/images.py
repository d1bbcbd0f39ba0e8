# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validation of image names. Warren passes them unchanged to containerd, which does not expand short names."""

from __future__ import annotations

import hashlib

# The first process of a container gets only the signals that it handles. Like the image `pause`, exit on SIGTERM.
SLEEP = "trap 'exit 0' TERM INT; sleep 2147483647 & wait"
CREATION, START = "creation", "start"
# The images of the sandbox's registry that can be pulled but cannot run, by the point at which a container fails.
UNSTARTABLE = {
    CREATION: "127.0.0.1:5000/wl-unstartable/unknown-user:latest",
    START: "127.0.0.1:5000/wl-unstartable/missing-command:latest",
}
MISSING = "127.0.0.1:5000/wl-unstartable/missing:latest"  # that registry serves its image under any other name


def image_name_error(image: str, setting: str = "warren_load_image") -> str:
    """Check that ``image`` is a fully qualified image name. Return an error message if it is not, or else "".

    ``setting`` is the name of the setting to mention in the message.
    """
    registry, slash, repository = image.partition("/")
    if not (slash and repository) or not ("." in registry or ":" in registry or registry == "localhost"):
        full_name = f"docker.io/{image}" if slash else f"docker.io/library/{image}"
        problem = "names no registry"
    elif "@" not in repository and ":" not in repository:
        full_name, problem = image, "has neither a tag nor a digest"
    else:
        return ""
    if "@" not in full_name and ":" not in full_name.rpartition("/")[2]:
        full_name += ":latest"
    return (
        f"{setting} is {image!r}, which {problem}: Warren does not expand short image names, so workers could never "
        f"pull the image; use the full name, such as {full_name}."
    )


def fingerprint(image: str) -> str:
    """Return a text by which an image name can be recognized without being stored."""
    return hashlib.sha256(image.encode()).hexdigest()
