"""What a real cluster gets from add-ons: GPUs, volumes, and the enforcement of network policies."""

import json
import shutil
import ssl
import subprocess
import urllib.request
from collections.abc import Iterator
from typing import Any

from layout import API_ADDRESS, API_PORT, SERVICE_ADDRESS, Layout, Machine

Json = dict[str, Any]


class Api:
    """The API server, as its administrator."""

    def __init__(self, layout: Layout) -> None:
        context = ssl.create_default_context(cafile=layout.certificate)
        context.load_cert_chain(layout.certificate, layout.key)
        handlers = (urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
        self.opener = urllib.request.build_opener(*handlers)

    def request(self, method: str, path: str, body: Json | None = None) -> bytes:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        data = None if body is None else json.dumps(body).encode()
        address = f"https://{API_ADDRESS}:{API_PORT}{path}"
        request = urllib.request.Request(address, data, {"Content-Type": kind}, method=method)
        with self.opener.open(request, timeout=30) as answer:
            return bytes(answer.read())

    def items(self, path: str) -> list[Json]:
        return list(json.loads(self.request("GET", path))["items"])

    def has(self, path: str) -> bool:
        try:
            self.request("GET", path)
        except OSError:
            return False
        return True


def add_gpus(api: Api, machine: Machine, count: int) -> None:
    """The scheduler and the kubelet count these as they would count a device plug-in's."""
    path = f"/api/v1/nodes/{machine.name}"
    labels = {
        "nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3",
        "nvidia.com/gpu.memory": "81559",
        "nvidia.com/cuda.driver-version.full": "550.54.15",
        "nvidia.com/cuda.runtime-version.full": "12.4",
        "p2pnode/stand-in": "true",
    }
    api.request("PATCH", path, {"metadata": {"labels": labels}})
    gpus = {"nvidia.com/gpu": str(count)}
    api.request("PATCH", f"{path}/status", {"status": {"capacity": gpus, "allocatable": gpus}})


class Volumes:
    """Makes a folder on a pod's machine for each volume claim, and removes it with the claim."""

    STORAGE_CLASS = "local"

    def __init__(self, api: Api, layout: Layout) -> None:
        self.api = api
        self.layout = layout
        storage_class = {
            "metadata": {
                "name": self.STORAGE_CLASS,
                "annotations": {"storageclass.kubernetes.io/is-default-class": "true"},
            },
            "provisioner": "p2pnode/test",
            "volumeBindingMode": "WaitForFirstConsumer",
        }
        api.request("POST", "/apis/storage.k8s.io/v1/storageclasses", storage_class)

    def reconcile(self) -> None:
        volumes = {volume["metadata"]["name"]: volume for volume in self.api.items("/api/v1/persistentvolumes")}
        for claim in self.api.items("/api/v1/persistentvolumeclaims"):
            machine = claim["metadata"].get("annotations", {}).get("volume.kubernetes.io/selected-node")
            if machine and claim["metadata"]["uid"] not in volumes:
                self._create(claim, machine)
        for name, volume in volumes.items():
            if volume["status"]["phase"] == "Released":
                machine = volume["metadata"]["labels"]["machine"]
                shutil.rmtree(self.layout.state / machine / "lib/volumes" / name, ignore_errors=True)
                self.api.request("DELETE", f"/api/v1/persistentvolumes/{name}")

    def _create(self, claim: Json, machine: str) -> None:
        name = claim["metadata"]["uid"]
        (self.layout.state / machine / "lib/volumes" / name).mkdir(parents=True, exist_ok=True)
        place = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [machine]}]}
        spec = {
            "storageClassName": self.STORAGE_CLASS,
            "accessModes": claim["spec"]["accessModes"],
            "capacity": claim["spec"]["resources"]["requests"],
            "claimRef": {key: claim["metadata"][key] for key in ("namespace", "name", "uid")},
            "local": {"path": f"/var/lib/volumes/{name}"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [place]}},
        }
        metadata = {"name": name, "labels": {"machine": machine}}
        self.api.request("POST", "/api/v1/persistentvolumes", {"metadata": metadata, "spec": spec})


class Firewall:
    """Enforces network policies with nftables, as far as they select by labels and by IPv4 addresses."""

    def __init__(self, api: Api, machines: list[Machine]) -> None:
        self.api = api
        self.machines = machines
        self.is_enforcing = True
        self.applied = ""

    def reconcile(self) -> None:
        pods = [pod for pod in self.api.items("/api/v1/pods") if pod["status"].get("podIP")]
        policies = self.api.items("/apis/networking.k8s.io/v1/networkpolicies") if self.is_enforcing else []
        egress = "\n".join(self._rules(pods, policies, "Egress"))
        ingress = "\n".join(self._rules(pods, policies, "Ingress"))
        rules = f"""
            table ip policies
            delete table ip policies
            table ip policies {{
              chain egress {{\n{egress}\n}}
              chain ingress {{\n{ingress}\n}}
              chain forward {{
                type filter hook forward priority 0; ct state established accept; jump egress; jump ingress;
              }}
              chain input {{ type filter hook input priority 0; ct state established accept; jump egress; }}
              chain services {{
                type nat hook prerouting priority -100;
                ip daddr {SERVICE_ADDRESS} tcp dport 443 dnat to {API_ADDRESS}:{API_PORT}
              }}
            }}
        """
        if rules == self.applied:
            return
        for machine in self.machines:
            subprocess.run([*machine.in_network, "nft", "--file", "-"], input=rules, text=True, check=True)
        self.applied = rules

    def _rules(self, pods: list[Json], policies: list[Json], direction: str) -> Iterator[str]:
        own, other, peers_key = ("saddr", "daddr", "to") if direction == "Egress" else ("daddr", "saddr", "from")
        for pod in pods:
            selecting = [
                policy
                for policy in policies
                if direction in policy["spec"]["policyTypes"] and selects(policy, policy["spec"]["podSelector"], pod)
            ]
            match = f"ip {own} {pod['status']['podIP']}"
            for policy in selecting:
                for rule in policy["spec"].get(direction.lower(), []):
                    ports = [port_match(port) for port in rule.get("ports", [])]
                    for peer in rule[peers_key]:
                        for addresses in peer_matches(policy, peer, pods, other):
                            yield from (f"{match} {addresses} {port} return" for port in ports or [""])
            if selecting:
                yield f"{match} reject"


def port_match(port: Json) -> str:
    first = port.get("port", 0)
    last = port.get("endPort", port.get("port", 65535))
    protocol = port["protocol"].lower()
    return f"{protocol} dport >= {first} {protocol} dport <= {last}"


def selects(policy: Json, selector: Json, pod: Json) -> bool:
    is_in_namespace: bool = pod["metadata"]["namespace"] == policy["metadata"]["namespace"]
    return is_in_namespace and selector.get("matchLabels", {}).items() <= pod["metadata"].get("labels", {}).items()


def peer_matches(policy: Json, peer: Json, pods: list[Json], field: str) -> list[str]:
    if "ipBlock" not in peer:
        return [f"ip {field} {pod['status']['podIP']}" for pod in pods if selects(policy, peer["podSelector"], pod)]
    exceptions = [f"ip {field} != {excepted}" for excepted in peer["ipBlock"].get("except", [])]
    return [" ".join([f"ip {field} {peer['ipBlock']['cidr']}", *exceptions])]
