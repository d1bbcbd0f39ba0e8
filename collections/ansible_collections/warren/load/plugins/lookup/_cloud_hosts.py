# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the cloud hosts to create from the settings, without calling an API."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _cloud_hosts
short_description: (internal) Derive the cloud hosts to create from the settings
description: Internal.
options:
  machines:
    description: The result of the cloud's info module.
    type: list
    elements: dict
  pricing:
    description: Hetzner's price list.
    type: dict
    default: {}
  image:
    description: The id and name of the machine image that was found for the setting C(warren_load_machine_image).
    type: str
  ssh_from:
    description: The address from which SSH connections are allowed if C(warren_load_ssh_from) is not set.
    type: list
    elements: str
  refused:
    description: An error of a cloud module, to explain in C(sentence).
    type: str
  where:
    description: The region or project that was searched, as text for messages.
    type: str
    default: ""
  _capacity:
    description: The account's machine types and limits.
    type: dict
    default: {}
  _network:
    description: The address range of the hosts.
    type: str
  _elsewhere:
    description: The result of the search for hosts in other AWS regions.
    type: dict
    default: {}
  _login:
    description: A failed login to explain in the key C(sentence).
    type: dict
  _removal:
    description: The results of the removal tasks.
    type: dict
"""

import datetime as dt
import os
import socket

from ansible.plugins.lookup import LookupBase

from ..module_utils.node.state.lock import user_name
from ..plugin_utils.ansible_glue.variables import Variables, inventory_sources
from ..plugin_utils.hosts import cloud_hosts, cloud_listing, cloud_plan, failures, hetzner, other_regions
from ..plugin_utils.hosts.provider import Facts
from ..plugin_utils.settings.public_variables import public_variables
from ..plugin_utils.settings.user_files import services_file


def default_owner() -> str:
    """Return the default owner of new cloud hosts, in the form `<user>.<hostname>`."""
    return f"{user_name()}.{socket.gethostname().partition('.')[0]}"


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Variables | None = None, **kwargs: object) -> list[Facts]:
        """Return the cloud settings. Depending on the options, add a provisioning plan, a table or an error message."""
        variables = variables or {}
        self.set_options(var_options=variables, direct=kwargs)
        now = dt.datetime.now(dt.UTC)
        external_inputs = cloud_hosts.ExternalInputs(
            sources=inventory_sources(variables),
            environment=os.environ,
            owner=default_owner(),
            now=now,
            read=lambda path: self._loader.load_from_file(path) or {},
            services_file=lambda path: services_file.read(path, self._loader.get_text_file_contents),
        )
        facts = cloud_hosts.derive(public_variables(self._templar, self._loader, variables), external_inputs)
        machines = self.get_option("machines")
        existing_hosts = None if machines is None else cloud_listing.host_rows(facts["provider"], machines)
        region_search = self.get_option("_elsewhere")
        facts["elsewhere"] = cloud_listing.host_rows(facts["provider"], region_search.get("instances", []))
        facts["unsearched"] = region_search.get("unsearched", {})
        facts["_other_regions"] = other_regions.notes(facts)
        api_error = self.get_option("refused")
        if api_error is not None:
            cloud = cloud_hosts.CLOUDS[facts["provider"]]
            facts["sentence"] = failures.explain_api_error(cloud, facts, api_error, existing_hosts)
        login = self.get_option("_login")
        if login is not None:
            facts["sentence"] = failures.login_failure(facts, login)
        removal = self.get_option("_removal")
        if removal is not None:
            facts["_removal"] = failures.removal_report(facts, existing_hosts, removal)
        if existing_hosts is None:
            return [facts]
        facts["prices"] = {
            **hetzner.prices(self.get_option("pricing"), facts["place"]),
            **facts["prices"],
        }
        facts["image"] = self.get_option("image") or facts["image"]
        facts["ssh_from"] = facts["ssh_from"] or self.get_option("ssh_from") or []
        facts["capacity"] = self.get_option("_capacity")
        facts["network"] = self.get_option("_network") or facts["network"]
        facts["there"] = existing_hosts
        facts["plan"] = cloud_plan.plan(facts, existing_hosts, now)
        facts["types"] = facts["plan"].get("_types") or facts["types"]
        searched_area = "the regions that could be searched" if facts["unsearched"] else self.get_option("where")
        table = cloud_listing.table([*existing_hosts, *facts["elsewhere"]], now, searched_area)
        facts["table"] = "\n".join([table, *other_regions.unsearched_regions_note(facts)])
        return [facts]
