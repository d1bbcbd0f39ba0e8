# The types of Warren's messages. `make format` writes this file.
# ruff: noqa: N802

from collections.abc import MutableMapping, MutableSequence

from typing_extensions import Self

class Message:
    @classmethod
    def FromString(cls, encoded: bytes) -> Self: ...
    def ParseFromString(self, encoded: bytes) -> int: ...
    def SerializeToString(self) -> bytes: ...
    def CopyFrom(self, other: Self) -> None: ...
    def HasField(self, name: str) -> bool: ...
    def ClearField(self, name: str) -> None: ...
    def SetInParent(self) -> None: ...

class Timestamp(Message):
    seconds: int
    nanos: int

class Stored(Message):
    id: str

class Node(Stored):
    id: str
    role: str
    address: str
    overlay_ip: str
    resources: NodeResources
    status: str
    last_heartbeat: Timestamp
    created_at: Timestamp
    labels: MutableMapping[str, str]

class NodeResources(Message):
    cpu_cores: int
    memory_bytes: int
    disk_bytes: int

class RegisterNodeRequest(Message):
    id: str
    role: str
    address: str
    resources: NodeResources
    labels: MutableMapping[str, str]

class RegisterNodeResponse(Message):
    node: Node
    overlay_ip: str

class HeartbeatRequest(Message):
    node_id: str
    available_resources: NodeResources
    container_statuses: MutableSequence[ContainerStatus]

class HeartbeatResponse(Message):
    status: str

class ContainerStatus(Message):
    container_id: str
    actual_state: str
    runtime_container_id: str
    error: str

class ListNodesRequest(Message):
    role_filter: str

class ListNodesResponse(Message):
    nodes: MutableSequence[Node]

class GetNodeRequest(Message):
    id: str

class GetNodeResponse(Message):
    node: Node

class RemoveNodeRequest(Message):
    id: str

class RemoveNodeResponse(Message):
    status: str

class Service(Stored):
    id: str
    name: str
    image: str
    replicas: int
    mode: str
    deploy_strategy: str
    update_config: UpdateConfig
    health_check: HealthCheck
    restart_policy: RestartPolicy
    resources: ResourceRequirements
    networks: MutableSequence[str]
    volumes: MutableSequence[VolumeMount]
    env: MutableMapping[str, str]
    command: MutableSequence[str]
    created_at: Timestamp
    updated_at: Timestamp
    ports: MutableSequence[PortMapping]
    stop_timeout: int

class UpdateConfig(Message):
    parallelism: int
    delay_seconds: int
    failure_action: str
    max_surge: int
    max_unavailable: int
    health_check_grace_period_seconds: int
    canary_weight: int
    canary_steps: MutableSequence[int]
    canary_stability_window_seconds: int
    blue_green_grace_period_seconds: int
    auto_rollback_enabled: bool
    failure_threshold_percent: int

class HealthCheck(Message):
    type: int
    http: HTTPHealthCheck
    tcp: TCPHealthCheck
    exec: ExecHealthCheck
    interval_seconds: int
    timeout_seconds: int
    retries: int
    start_period_seconds: int

class HTTPHealthCheck(Message):
    path: str
    port: int
    scheme: str
    headers: MutableSequence[Header]
    status_code_min: int
    status_code_max: int

class Header(Message):
    key: str
    value: str

class TCPHealthCheck(Message):
    port: int

class ExecHealthCheck(Message):
    command: MutableSequence[str]

class RestartPolicy(Message):
    condition: str
    max_attempts: int
    delay_seconds: int

class ResourceRequirements(Message):
    cpu_shares: int
    memory_bytes: int
    memory_reservation_bytes: int

class VolumeMount(Message):
    source: str
    target: str
    read_only: bool

class PortMapping(Message):
    name: str
    container_port: int
    host_port: int
    protocol: str
    publish_mode: int

class CreateServiceRequest(Message):
    name: str
    image: str
    replicas: int
    mode: str
    deploy_strategy: str
    update_config: UpdateConfig
    health_check: HealthCheck
    restart_policy: RestartPolicy
    resources: ResourceRequirements
    networks: MutableSequence[str]
    volumes: MutableSequence[VolumeMount]
    env: MutableMapping[str, str]
    command: MutableSequence[str]
    ports: MutableSequence[PortMapping]
    stop_timeout: int

class CreateServiceResponse(Message):
    service: Service

class UpdateServiceRequest(Message):
    id: str
    replicas: int
    image: str
    env: MutableMapping[str, str]

class UpdateServiceResponse(Message):
    service: Service

class UpdateServiceImageRequest(Message):
    id: str
    image: str
    strategy: str
    update_config: UpdateConfig

class UpdateServiceImageResponse(Message):
    status: str

class RollbackServiceRequest(Message):
    id: str

class RollbackServiceResponse(Message):
    status: str

class DeleteServiceRequest(Message):
    id: str

class DeleteServiceResponse(Message):
    status: str

class GetServiceRequest(Message):
    id: str
    name: str

class GetServiceResponse(Message):
    service: Service

class ListServicesResponse(Message):
    services: MutableSequence[Service]

class Container(Stored):
    id: str
    service_id: str
    service_name: str
    node_id: str
    runtime_container_id: str
    desired_state: str
    actual_state: str
    image: str
    command: MutableSequence[str]
    env: MutableMapping[str, str]
    resources: ResourceRequirements
    volumes: MutableSequence[VolumeMount]
    health_check: HealthCheck
    restart_policy: RestartPolicy
    created_at: Timestamp
    updated_at: Timestamp
    error: str
    secrets: MutableSequence[str]
    stop_timeout: int

class UpdateContainerStatusRequest(Message):
    container_id: str
    node_id: str
    actual_state: str
    runtime_container_id: str
    error: str

class UpdateContainerStatusResponse(Message):
    status: str

class ListContainersRequest(Message):
    service_id: str
    node_id: str

class ListContainersResponse(Message):
    containers: MutableSequence[Container]

class GetContainerRequest(Message):
    id: str

class GetContainerResponse(Message):
    container: Container

class WatchContainersRequest(Message):
    node_id: str

class ContainerEvent(Message):
    type: str
    container: Container

class ReportContainerHealthRequest(Message):
    container_id: str
    healthy: bool
    message: str
    checked_at: Timestamp
    consecutive_failures: int
    consecutive_successes: int

class ReportContainerHealthResponse(Message):
    status: str

class GenerateJoinTokenRequest(Message):
    role: str

class GenerateJoinTokenResponse(Message):
    token: str
    role: str
    expires_at: Timestamp

class JoinClusterRequest(Message):
    node_id: str
    bind_addr: str
    token: str

class JoinClusterResponse(Message):
    status: str
    leader_addr: str

class GetClusterInfoResponse(Message):
    leader_id: str
    leader_addr: str
    servers: MutableSequence[ClusterServer]

class ClusterServer(Message):
    id: str
    address: str
    suffrage: str

class RequestCertificateRequest(Message):
    node_id: str
    token: str

class RequestCertificateResponse(Message):
    certificate: bytes
    private_key: bytes
    ca_cert: bytes

class StreamEventsRequest(Message):
    event_types: MutableSequence[str]

class Event(Message):
    id: str
    type: str
    timestamp: Timestamp
    message: str
    metadata: MutableMapping[str, str]

class Secret(Stored):
    id: str
    name: str
    created_at: Timestamp
    data: bytes

class CreateSecretRequest(Message):
    name: str
    data: bytes

class CreateSecretResponse(Message):
    secret: Secret

class DeleteSecretRequest(Message):
    id: str

class DeleteSecretResponse(Message):
    status: str

class GetSecretByNameRequest(Message):
    name: str

class GetSecretByNameResponse(Message):
    secret: Secret

class ListSecretsResponse(Message):
    secrets: MutableSequence[Secret]

class Volume(Stored):
    id: str
    name: str
    driver: str
    driver_opts: MutableMapping[str, str]
    labels: MutableMapping[str, str]
    created_at: Timestamp
    node_id: str
    mount_path: str

class CreateVolumeRequest(Message):
    name: str
    driver: str
    driver_opts: MutableMapping[str, str]
    labels: MutableMapping[str, str]

class CreateVolumeResponse(Message):
    volume: Volume

class DeleteVolumeRequest(Message):
    id: str

class DeleteVolumeResponse(Message):
    status: str

class GetVolumeByNameRequest(Message):
    name: str

class GetVolumeByNameResponse(Message):
    volume: Volume

class ListVolumesResponse(Message):
    volumes: MutableSequence[Volume]

class Ingress(Stored):
    id: str
    name: str
    rules: MutableSequence[IngressRule]
    tls: IngressTLS
    labels: MutableMapping[str, str]
    created_at: Timestamp
    updated_at: Timestamp

class IngressRule(Message):
    host: str
    paths: MutableSequence[IngressPath]

class IngressPath(Message):
    path: str
    path_type: str
    backend: IngressBackend

class IngressBackend(Message):
    service_name: str
    port: int

class IngressTLS(Message):
    enabled: bool
    secret_name: str
    hosts: MutableSequence[str]
    auto_tls: bool
    email: str

class CreateIngressRequest(Message):
    name: str
    rules: MutableSequence[IngressRule]
    tls: IngressTLS
    labels: MutableMapping[str, str]

class CreateIngressResponse(Message):
    ingress: Ingress

class UpdateIngressRequest(Message):
    id: str
    name: str
    rules: MutableSequence[IngressRule]
    tls: IngressTLS
    labels: MutableMapping[str, str]

class UpdateIngressResponse(Message):
    ingress: Ingress

class DeleteIngressRequest(Message):
    id: str
    name: str

class DeleteIngressResponse(Message):
    status: str

class GetIngressRequest(Message):
    id: str
    name: str

class GetIngressResponse(Message):
    ingress: Ingress

class ListIngressesResponse(Message):
    ingresses: MutableSequence[Ingress]

class TLSCertificate(Stored):
    id: str
    name: str
    hosts: MutableSequence[str]
    cert_pem: bytes
    key_pem: bytes
    issuer: str
    not_before: Timestamp
    not_after: Timestamp
    auto_renew: bool
    labels: MutableMapping[str, str]
    created_at: Timestamp
    updated_at: Timestamp

class CreateTLSCertificateRequest(Message):
    name: str
    hosts: MutableSequence[str]
    cert_pem: bytes
    key_pem: bytes
    labels: MutableMapping[str, str]

class CreateTLSCertificateResponse(Message):
    certificate: TLSCertificate

class GetTLSCertificateRequest(Message):
    id: str
    name: str

class GetTLSCertificateResponse(Message):
    certificate: TLSCertificate

class ListTLSCertificatesResponse(Message):
    certificates: MutableSequence[TLSCertificate]

class DeleteTLSCertificateRequest(Message):
    id: str
    name: str

class DeleteTLSCertificateResponse(Message):
    status: str
