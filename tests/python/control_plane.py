"""Kubernetes' API server, scheduler and controllers on loopback. There is no kubelet, because it would change the kernel's settings: no
container runs, and a `Release` reports what the test says has happened to its pods."""

import contextlib
import json
import pathlib
import ssl
import urllib.request
from collections.abc import Iterator
from typing import Any

import issuers
import real
from documents import ROOT
from waiting import SECONDS_MAX, wait_for

Object = dict[str, Any]

URL = "https://127.0.0.1:6443"
TLS = ssl.create_default_context(cafile=real.CA)
TLS.verify_flags &= ~ssl.VERIFY_X509_STRICT
ZONE_LABEL = "topology.kubernetes.io/zone"
#: A user's token is its name.
USERS = {"administrator": "system:masters", "tenant": "tenants", "system:kube-scheduler": "", "system:kube-controller-manager": ""}
#: Rows: a machine and its zone. Oracle's cloud has zones in upper case.
MACHINES = {"a1": "US-ASHBURN-AD-1", "a2": "US-ASHBURN-AD-1", "b1": "rack_2.hall_B", "b2": "rack_2.hall_B", "c1": "eu-central-1c"}
#: A pod has up to two volumes.
VOLUMES_PER_ZONE = 4


def api(path: str, body: Object | None = None, method: str | None = None) -> Any:
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    headers = {"Authorization": "Bearer administrator", "Content-Type": content_type}
    request = urllib.request.Request(URL + path, json.dumps(body).encode() if body else None, headers, method=method)
    with urllib.request.urlopen(request, context=TLS, timeout=SECONDS_MAX) as response:
        return json.load(response)


def kubeconfig(user: str) -> str:
    config = {
        "clusters": [{"name": "test", "cluster": {"server": URL, "certificate-authority": str(real.CA)}}],
        "users": [{"name": "test", "user": {"token": user}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }
    return str(real.write(f"{user.replace(':', '-')}.kubeconfig", json.dumps(config)))


@contextlib.contextmanager
def run() -> Iterator[None]:
    """Runs a cluster with `MACHINES` until the end of the block."""
    key = real.write("accounts.key", issuers.key_pem(issuers.rsa_key()).decode())
    tokens = real.write("tokens", "".join(f"{user},{user},{user},{group}\n" for user, group in USERS.items()))
    serving = ["--bind-address=127.0.0.1", f"--tls-cert-file={real.CERTIFICATE}", f"--tls-private-key-file={real.KEY}"]
    api_server = [
        "--etcd-servers=http://127.0.0.1:2379", "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none",
        "--service-cluster-ip-range=10.0.0.0/24", "--authorization-mode=RBAC", f"--token-auth-file={tokens}",
        f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}", f"--service-account-issuer={URL}",
        "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition",
        # Pods get the zone of their machine as a label, as they do by default from version 1.35 on.
        "--feature-gates=PodTopologyLabelsAdmission=true",
    ]
    scheduler = [f"--kubeconfig={kubeconfig('system:kube-scheduler')}", "--leader-elect=false"]
    controllers = [
        f"--kubeconfig={kubeconfig('system:kube-controller-manager')}", "--leader-elect=false", "--use-service-account-credentials",
        "--controllers=statefulset,persistentvolume-binder,clusterrole-aggregation", f"--flex-volume-plugin-dir={real.HOME / 'flex'}",
    ]

    with contextlib.ExitStack() as stack:
        stack.enter_context(real.serve(2379, "etcd", "--data-dir", real.HOME / "etcd"))
        stack.enter_context(real.serve(6443, "kube-apiserver", *serving, *api_server))
        wait_for(lambda: api("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:controller:statefulset-controller"))
        stack.enter_context(real.serve(10259, "kube-scheduler", *serving, *scheduler))
        stack.enter_context(real.serve(10257, "kube-controller-manager", *serving, *controllers))

        add_machines()
        wait_for(lambda: api("/apis/rbac.authorization.k8s.io/v1/clusterroles/edit")["rules"])
        yield


def add_machines() -> None:
    capacity = {"cpu": "100", "memory": "400Gi", "pods": "200"}
    for name, zone in MACHINES.items():
        labels = {"kubernetes.io/hostname": name, ZONE_LABEL: zone, "site": "new" if name == "c1" else "old"}
        api("/api/v1/nodes", {"metadata": {"name": name, "labels": labels}, "status": {"capacity": capacity}})

    api("/apis/storage.k8s.io/v1/storageclasses", {
        "metadata": {"name": "zonal", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
        "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer"})


def add_volumes() -> None:
    """Creates enough volumes for one release. None can leave its zone."""
    for zone in sorted(set(MACHINES.values())) * VOLUMES_PER_ZONE:
        in_zone = {"matchExpressions": [{"key": ZONE_LABEL, "operator": "In", "values": [zone]}]}
        api("/api/v1/persistentvolumes", {"metadata": {"generateName": "disk-"}, "spec": {
            "storageClassName": "zonal", "capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"],
            "local": {"path": "/disk"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [in_zone]}}}})


def is_up(pod: Object) -> bool:
    is_ready = any((condition["type"], condition["status"]) == ("Ready", "True") for condition in pod["status"].get("conditions", []))
    return is_ready and not is_terminating(pod)


def is_terminating(pod: Object) -> bool:
    return "deletionTimestamp" in pod["metadata"]


class Release:
    """The release `lockstep` in a new namespace. Its owner has the role `edit` there, and no right to anything of the whole cluster."""

    def __init__(self, namespace: str) -> None:
        self.namespace = namespace
        self.path = f"/api/v1/namespaces/{namespace}"
        #: The program, by its name in `real.path`.
        self.helm_program = "helm"

        api("/api/v1/namespaces", {"metadata": {"name": namespace}})
        api(f"/apis/rbac.authorization.k8s.io/v1/namespaces/{namespace}/rolebindings", {
            "metadata": {"name": "tenant"}, "subjects": [{"kind": "User", "name": "tenant"}],
            "roleRef": {"kind": "ClusterRole", "name": "edit"}})
        add_volumes()

    def helm(self, command: str, *words: str | pathlib.Path) -> str:
        """Returns what Helm prints. If it fails, the assertion has its error."""
        arguments = [command, "lockstep", *words, "--namespace", self.namespace]
        printed: str = real.run(self.helm_program, *arguments, cwd=ROOT, KUBECONFIG=kubeconfig("tenant"))
        self.wait_for_controller()
        return printed

    def stateful_set(self) -> Object:
        stateful_set: Object = api(f"/apis/apps/v1/namespaces/{self.namespace}/statefulsets/lockstep")
        return stateful_set

    def wait_for_controller(self) -> None:
        """Returns when the controller has acted on the current StatefulSet and on the state of its pods."""
        def has_acted() -> bool:
            current = self.stateful_set()
            status = current["status"]
            ready = [pod for pod in self.pods().values() if is_up({**pod, "metadata": {}})]
            return status.get("observedGeneration") == current["metadata"]["generation"] and status.get("readyReplicas", 0) == len(ready)

        wait_for(has_acted)

    def pods(self) -> dict[int, Object]:
        """The voters, by their ordinals."""
        pods = api(f"{self.path}/pods?labelSelector=app.kubernetes.io/component!=read-replica")["items"]
        return {int(pod["metadata"]["name"].removeprefix("lockstep-")): pod for pod in pods}

    def down(self) -> list[int]:
        return sorted(ordinal for ordinal, pod in self.pods().items() if not is_up(pod))

    def tags(self) -> list[str]:
        """The tag of each voter's image."""
        return [pod["spec"]["containers"][0]["image"].rpartition(":")[2] for _, pod in sorted(self.pods().items())]

    def scheduled(self, ordinal: int) -> Object:
        pod: Object = wait_for(lambda: self.pods()[ordinal], lambda pod: "nodeName" in pod["spec"])
        return pod

    def report(self, ordinal: int, is_ready: bool) -> None:
        """Reports the result of a pod's readiness probe."""
        self.scheduled(ordinal)
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(is_ready)}]}
        api(f"{self.path}/pods/lockstep-{ordinal}/status", {"status": status}, "PATCH")
        self.wait_for_controller()

    def start_all(self) -> None:
        for ordinal in range(self.stateful_set()["spec"]["replicas"]):
            self.report(ordinal, is_ready=True)

    def restart(self, ordinal: int, is_ready: bool = True) -> None:
        """Waits until Kubernetes stops a pod, lets it end, and starts its successor."""
        wait_for(lambda: is_terminating(self.pods()[ordinal]))
        api(f"{self.path}/pods/lockstep-{ordinal}?gracePeriodSeconds=0", method="DELETE")
        self.report(ordinal, is_ready)

    def roll(self, *ordinals: int) -> None:
        """Restarts pods in this order. Each must be the only one that is down."""
        for ordinal in ordinals:
            assert wait_for(self.down) == [ordinal]
            self.restart(ordinal)
