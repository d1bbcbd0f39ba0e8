"""Runs a command as the user who called sudo: `python as_caller.py COMMAND...`.

A second sudo would drop the settings of proxies and package indexes.
"""

from __future__ import annotations

import os
import pwd
import sys


def main(command: list[str]) -> None:
    user, group = int(os.environ["SUDO_UID"]), int(os.environ["SUDO_GID"])
    environment = {name: value for name, value in os.environ.items() if not name.startswith("SUDO_")}
    try:
        account = pwd.getpwuid(user)
    except KeyError:
        os.setgroups([])
    else:
        os.initgroups(account.pw_name, group)
        environment |= {"HOME": account.pw_dir, "USER": account.pw_name, "LOGNAME": account.pw_name}
    os.setgid(group)
    os.setuid(user)
    os.execvpe(command[0], command, environment)


if __name__ == "__main__":
    main(sys.argv[1:])
