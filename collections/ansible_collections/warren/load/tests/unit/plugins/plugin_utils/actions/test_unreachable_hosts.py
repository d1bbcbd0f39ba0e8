# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Why a host counts as unreachable."""

from __future__ import annotations

from ansible.errors import AnsibleConnectionFailure

from ansible_collections.warren.load.plugins.plugin_utils.actions.unreachable_hosts import unreached_result


def test_a_host_without_a_temporary_folder_gets_advice_instead_of_ansibles_guesses():
    error = AnsibleConnectionFailure("Failed to create temporary directory. In some cases, you may have been able to")
    assert unreached_result("worker-1", error)["msg"].startswith(
        "worker-1: Ansible cannot create its temporary folder there (set ansible_remote_tmp to a writable folder). Run"
    )


def test_a_refused_login_is_not_told_to_clean_up_with_the_same_key():
    error = AnsibleConnectionFailure("Failed to connect to the host via ssh: me@a: Permission denied (publickey).")
    message = unreached_result("a", error)["msg"]
    assert message.endswith("(publickey)). Check ansible_user and ansible_ssh_private_key_file.")
