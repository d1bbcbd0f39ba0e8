# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A proxy in front of moto that adds the limits of an AWS account: regions, vCPU quota, zone capacity and throttling.

Throttling follows "Request throttling for the Amazon EC2 API": one token bucket per action.
"""

from __future__ import annotations

import contextlib
import json
import math
import re
import threading
import time
import typing as t
import urllib.error
import urllib.request
from collections import Counter
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qsl

from .clouds import REGION
from .loopback_http import serving

if t.TYPE_CHECKING:
    from collections.abc import Iterator

# Bucket size, and tokens refilled per second.
BUCKETS = {"RunInstances": (5, 2), "StartInstances": (5, 2), "TerminateInstances": (100, 5)}
DESCRIBE, MUTATE = (100, 20), (50, 5)
VCPUS = 2  # of every type that the tests launch
Reply = tuple[int, str, bytes]


def error(status: int, code: str, message: str) -> Reply:
    body = f"<Response><Errors><Error><Code>{code}</Code><Message>{message}</Message></Error></Errors></Response>"
    return status, "text/xml", body.encode()


class Aws:
    """The account's limits, which tests may change, and ``ec2``, a client that they do not apply to."""

    def __init__(self, moto: str) -> None:
        import boto3

        keys = {"aws_access_key_id": "testing", "aws_secret_access_key": "testing"}
        self.ec2 = boto3.client("ec2", region_name=REGION, endpoint_url=moto, **keys)
        self.regions = [REGION, "eu-west-1", "us-east-1"]  # those that are enabled; moto is slow to set up each one
        self.denied_regions: set[str] = set()  # as by a policy of the organization
        self.vcpus = 32
        self.capacity: dict[str, int] = {}  # instances per zone
        self.denied: set[str] = set()  # actions that the credentials may not use
        self.drained: dict[str, float] = {}  # seconds for which other clients use up an action's bucket
        self.launches: list[int] = []
        self.volumes: list[tuple[str | None, str | None]] = []  # the type and the IOPS that each launch asked for
        self.requests: Counter[str] = Counter()  # by action, the refused ones included
        self.throttled: Counter[str] = Counter()
        self.lock = threading.Lock()
        self._buckets: dict[str, tuple[float, float]] = {}

    def instances(self) -> list[dict[str, t.Any]]:
        pages = self.ec2.get_paginator("describe_instances").paginate()
        found = [each for page in pages for some in page["Reservations"] for each in some["Instances"]]
        return [each for each in found if each["State"]["Name"] not in ("shutting-down", "terminated")]

    def everything(self) -> Counter[str]:
        return Counter(
            instances=len(self.instances()),
            networks=len(self.ec2.describe_vpcs()["Vpcs"]),
            subnets=len(self.ec2.describe_subnets()["Subnets"]),
            gateways=len(self.ec2.describe_internet_gateways()["InternetGateways"]),
            routes=len(self.ec2.describe_route_tables()["RouteTables"]),
            groups=len(self.ec2.describe_security_groups()["SecurityGroups"]),
            keys=len(self.ec2.describe_key_pairs()["KeyPairs"]),
            templates=len(self.ec2.describe_launch_templates()["LaunchTemplates"]),
        )

    def quota(self) -> Reply:
        """The answer of Service Quotas, which moto lacks for EC2."""
        if "GetServiceQuota" in self.denied:
            return 400, "application/x-amz-json-1.1", b'{"__type": "AccessDeniedException"}'
        return 200, "application/x-amz-json-1.1", json.dumps({"Quota": {"Value": float(self.vcpus)}}).encode()

    def enabled_regions(self, asked: dict[str, str]) -> Reply | None:
        if asked["Action"] != "DescribeRegions":
            return None
        items = "".join(f"<item><regionName>{name}</regionName></item>" for name in self.regions)
        body = f"<DescribeRegionsResponse><regionInfo>{items}</regionInfo></DescribeRegionsResponse>"
        return 200, "text/xml", body.encode()

    def refusal(self, asked: dict[str, str], region: str = REGION) -> Reply | None:
        action = asked["Action"]
        self.requests[action] += 1
        if not self._take_token(action):
            self.throttled[action] += 1
            return error(503, "RequestLimitExceeded", "Request limit exceeded.")
        if action in self.denied or region in self.denied_regions:
            return error(403, "UnauthorizedOperation", "You are not authorized to perform this operation.")
        if action != "RunInstances":
            return None
        (image,) = self.ec2.describe_images(ImageIds=[asked["ImageId"]])["Images"]
        (kind,) = self.ec2.describe_instance_types(InstanceTypes=[asked["InstanceType"]])["InstanceTypes"]
        if image["Architecture"] not in kind["ProcessorInfo"]["SupportedArchitectures"]:
            return error(400, "InvalidParameterValue", "The architectures of the instance type and the AMI differ.")
        count, running = int(asked["MinCount"]), self.instances()
        if (len(running) + count) * VCPUS > self.vcpus:
            return error(400, "VcpuLimitExceeded", f"Your current vCPU limit of {self.vcpus} does not allow this.")
        (subnet,) = self.ec2.describe_subnets(SubnetIds=[asked["NetworkInterface.1.SubnetId"]])["Subnets"]
        zone = subnet["AvailabilityZone"]
        if count + sum(each["Placement"]["AvailabilityZone"] == zone for each in running) > self.capacity.get(
            zone, math.inf
        ):
            return error(
                500, "InsufficientInstanceCapacity", f"We currently do not have sufficient capacity in {zone}."
            )
        volume, iops = (asked.get(f"BlockDeviceMapping.1.Ebs.{name}") for name in ("VolumeType", "Iops"))
        if volume == "io2" and not iops:
            return error(400, "InvalidParameterCombination", "The parameter iops must be specified for io2 volumes.")
        self.volumes.append((volume, iops))
        self.launches.append(count)
        return None

    def _take_token(self, action: str) -> bool:
        size, rate = BUCKETS.get(action, DESCRIBE if action.startswith("Describe") else MUTATE)
        now = time.monotonic()
        tokens, then = self._buckets.get(action, (size, now))
        tokens = -self.drained.pop(action) * rate if action in self.drained else min(size, tokens + (now - then) * rate)
        self._buckets[action] = (tokens - (tokens >= 1), now)
        return tokens >= 1


@contextlib.contextmanager
def aws(moto: str) -> Iterator[tuple[str, Aws]]:
    """The proxy's address, and the account."""
    account = Aws(moto)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            with account.lock:
                if self.headers.get("X-Amz-Target", "").endswith(".GetServiceQuota"):
                    status, kind, answer = account.quota()
                else:
                    asked = dict(parse_qsl(body.decode()))
                    (region,) = re.findall(r"/\d{8}/([^/]+)/", self.headers["Authorization"])
                    reply = account.refusal(asked, region) or account.enabled_regions(asked) or self.forward(body)
                    status, kind, answer = reply
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

        def forward(self, body: bytes) -> Reply:
            # moto drops the IOPS of an instance's volume, and then refuses io2 for the lack of them.
            body = body.replace(b"Ebs.VolumeType=io2", b"Ebs.VolumeType=gp3")
            headers = {name: value for name, value in self.headers.items() if name.lower() != "connection"}
            try:
                reply = urllib.request.urlopen(urllib.request.Request(moto + self.path, body, headers), timeout=60)
            except urllib.error.HTTPError as failure:
                reply = failure
            with reply:
                return reply.status, reply.headers.get("Content-Type", "text/xml"), reply.read()

        def log_message(self, *words: object) -> None:
            """Say nothing."""

    with serving(Handler) as address:
        yield address, account
