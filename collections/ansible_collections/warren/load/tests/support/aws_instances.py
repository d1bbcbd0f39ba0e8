# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A proxy in front of moto that backs each EC2 instance with an SSH host in a network namespace.

As on Debian's AMI, `admin` logs in with the instance's key pair and has passwordless sudo. The instance's security
groups are enforced with nftables. Unlike the AMI, a host has no systemd and no package mirror, and its user data is
never run.

moto makes up IP addresses. The proxy replaces every one with an address of the instance's namespace.
"""

from __future__ import annotations

import contextlib
import ipaddress
import re
import shlex
import threading
import typing as t
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qsl

from .aws_api import Aws
from .loopback_http import serving

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from .ssh_hosts import SshHosts

USER = "admin"
PUBLIC_OFFSET = 128  # private addresses are in the lower half of the hosts' /24, public ones in the upper half
ADDRESS = re.compile(r"<(privateIpAddress|ipAddress|publicIp)>([^<]+)<")
DNS_NAME = re.compile(r"<(privateDnsName|dnsName|publicDnsName)>[^<]+<")


class Instances:
    """Assigns the hosts to instances in launch order, and kills a host when its instance is terminated."""

    def __init__(self, moto: str, hosts: SshHosts) -> None:
        self.hosts = hosts
        self.running: dict[str, str] = {}  # host name by instance id
        self._moto = Aws(moto)
        self._network = hosts.there()
        self._unused = list(self._network.hosts)
        self._addresses: dict[str, str] = {}  # ours by moto's

    def sync(self) -> None:
        """Boot the instances that moto has launched, and kill those that it has terminated."""
        instances = {instance["InstanceId"]: instance for instance in self._moto.instances()}
        for terminated in self.running.keys() - instances.keys():
            self.hosts.kill(self.running.pop(terminated))
        for launched, instance in instances.items():
            if launched not in self.running:
                assert self._unused, "more instances were launched than the test has hosts"
                self.running[launched] = self._unused.pop(0)
                self._boot(self.running[launched], instance)

    def rewrite(self, reply: str) -> str:
        """Replace moto's addresses and drop its DNS names. Raises KeyError for an address without a host."""
        reply = ADDRESS.sub(lambda match: f"<{match[1]}>{self._addresses[match[2]]}<", reply)
        return DNS_NAME.sub(r"<\1><", reply)

    def _boot(self, host: str, instance: dict[str, t.Any]) -> None:
        private = self._network.hosts[host].address
        public = str(ipaddress.ip_address(private) + PUBLIC_OFFSET)
        self._addresses |= {instance["PrivateIpAddress"]: private, instance["PublicIpAddress"]: public}
        (key,) = self._moto.ec2.describe_key_pairs(KeyNames=[instance["KeyName"]], IncludePublicKey=True)["KeyPairs"]
        output = self.hosts.run(
            host,
            f"""set -e
            echo '{USER}:x:4712:4712::/home/{USER}:/bin/sh' >>/etc/passwd
            echo '{USER}:x:4712:' >>/etc/group
            echo '{USER}:*:19000::::::' >>/etc/shadow
            echo '{USER} ALL=(ALL) NOPASSWD:ALL' >>/etc/sudoers
            install -d -m 0700 -o {USER} -g {USER} /home/{USER}
            echo {shlex.quote(key["PublicKey"])} >/run/host/authorized_keys
            echo {shlex.quote(self._firewall(instance, private, public))} | nft -f -
            ip address add {public}/24 dev eth0""",
        )
        assert output == "", output

    def _firewall(self, instance: dict[str, t.Any], private: str, public: str) -> str:
        """The inbound rules. The controller is outside the VPC, so it reaches only the public address."""
        controller = self._network.gateway
        groups = self._moto.ec2.describe_security_groups(
            GroupIds=[group["GroupId"] for group in instance["SecurityGroups"]]
        )
        rules = ["iif lo accept", "ct state established,related accept"]
        for group in groups["SecurityGroups"]:
            for rule in group["IpPermissions"]:
                accept = f"{rule['IpProtocol']} dport {rule['FromPort']}-{rule['ToPort']} accept"
                rules += [f"ip saddr {source['CidrIp']} ip daddr {public} {accept}" for source in rule["IpRanges"]]
                if group["GroupId"] in (source["GroupId"] for source in rule["UserIdGroupPairs"]):
                    rules.append(f"ip saddr != {controller} ip daddr {private} {accept}")
        chain = "; ".join(["type filter hook input priority 0", "policy drop", *rules])
        return f"table ip security_group {{ chain input {{ {chain}; }}; }}"


@contextlib.contextmanager
def backed_by(moto: str, hosts: SshHosts) -> Iterator[tuple[str, Instances]]:
    """The address to use in place of moto's, and the instances. Fails on exit if the proxy failed on a request."""
    instances = Instances(moto, hosts)
    lock = threading.Lock()
    failures: list[Exception] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            try:
                with lock:
                    status, answer = self.forward(body)
            except Exception as failure:
                failures.append(failure)
                raise
            self.send_response(status)
            self.send_header("Content-Type", "text/xml")
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

        def forward(self, body: bytes) -> tuple[int, bytes]:
            request = urllib.request.Request(moto + self.path, body, dict(self.headers))
            try:
                reply = urllib.request.urlopen(request, timeout=60)
            except urllib.error.HTTPError as error:
                reply = error
            with reply:
                status, answer = reply.status, reply.read().decode()
            if dict(parse_qsl(body.decode()))["Action"] in ("RunInstances", "TerminateInstances"):
                instances.sync()
            return status, instances.rewrite(answer).encode()

        def log_message(self, *words: object) -> None:
            """Do not log requests."""

    with serving(Handler) as address:
        yield address, instances
    assert failures == []
