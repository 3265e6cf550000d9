#!/usr/bin/env python3
"""A real Kubernetes with several machines and stand-in GPUs, on one Linux host with control groups of version 1.

It needs root, and has no route out. Once it is ready it prints the path of its network namespace, in which the API
server can be reached with STATE/admin.kubeconfig. Then it takes commands, a line each, and answers each with `done`:

  cut NUMBER      cuts a machine's power
  boot NUMBER     starts that machine again
  policies off    stops enforcing network policies; `policies on` starts again

It ends when its input does.
"""

import argparse
import json
import os
import select
import socket
import subprocess
import sys
from functools import partial
from pathlib import Path

from addons import Api, Firewall, Volumes, add_gpus
from isolation import UNSHARE, ControlGroups, run, show_only_own_namespaces, wait_until
from layout import API_ADDRESS, API_PORT, SERVICE_ADDRESS, SERVICE_RANGE, Layout, Machine

# Is set only inside the cluster's namespaces, to the path by which the host reaches its network.
INSIDE = "P2PNODE_CLUSTER_INSIDE"
# Plays the internet, with a web and a mail server at each address.
INTERNET = "11.0.0.0/24"


class Cluster:
    def __init__(self, layout: Layout, machine_count: int, images: list[Path]) -> None:
        self.layout = layout
        self.machines = [layout.machine(number) for number in range(1, machine_count + 1)]
        self.images = [layout.tools / "pause.tar", *images]
        self.powered: dict[Machine, subprocess.Popen[bytes]] = {}
        self.servers = [socket.create_server(("", port)) for port in (25, 80)]

    def lay_cables(self) -> None:
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "switch", "up", "type", "bridge")
        run("ip", "address", "add", f"{API_ADDRESS}/24", "dev", "switch")
        run("ip", "route", "add", "local", INTERNET, "dev", "lo")
        for machine in self.machines:
            run("ip", "netns", "add", machine.name)
            cable = ["type", "veth", "peer", "name", "eth0", "netns", machine.name]
            run("ip", "link", "add", machine.name, "master", "switch", "up", *cable)
            run("ip", "route", "add", machine.pod_range, "via", machine.address)
            run(*machine.in_network, "ip", "link", "set", "lo", "up")
            run(*machine.in_network, "ip", "link", "set", "eth0", "up")
            run(*machine.in_network, "ip", "address", "add", f"{machine.address}/24", "dev", "eth0")
            run(*machine.in_network, "ip", "route", "add", INTERNET, "via", API_ADDRESS)
            for other in self.machines:
                if other != machine:
                    run(*machine.in_network, "ip", "route", "add", other.pod_range, "via", other.address)

    def write_credentials(self) -> None:
        """A single certificate serves as the authority, the servers and the administrator."""
        certificate, key = str(self.layout.certificate), str(self.layout.key)
        request = ["-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/O=system:masters/CN=admin"]
        names = ["-addext", f"subjectAltName=IP:{API_ADDRESS},IP:{SERVICE_ADDRESS}"]
        run("openssl", "req", *request, *names, "-keyout", key, "-out", certificate)
        server = {"server": f"https://{API_ADDRESS}:{API_PORT}", "certificate-authority": certificate}
        kubeconfig = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "admin", "user": {"client-certificate": certificate, "client-key": key}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
            "current-context": "test",
        }
        self.layout.kubeconfig.write_text(json.dumps(kubeconfig))

    def start(self, program: str, options: dict[str, object]) -> None:
        words = [self.layout.program(program), *(f"--{name}={value}" for name, value in options.items())]
        with (self.layout.state / f"{program}.log").open("w") as log:
            subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def start_control_plane(self, api: Api) -> None:
        certificate, key = self.layout.certificate, self.layout.key
        self.start("etcd", {"data-dir": self.layout.state / "etcd", "unsafe-no-fsync": "true"})
        server_options: dict[str, object] = {
            "etcd-servers": "http://127.0.0.1:2379",
            "advertise-address": API_ADDRESS,
            "authorization-mode": "RBAC",
            "service-cluster-ip-range": SERVICE_RANGE,
            "kubelet-preferred-address-types": "InternalIP",
            "service-account-issuer": "test",
        }
        for name in ("tls-cert-file", "client-ca-file", "kubelet-client-certificate", "service-account-key-file"):
            server_options[name] = certificate
        for name in ("tls-private-key-file", "kubelet-client-key", "service-account-signing-key-file"):
            server_options[name] = key
        self.start("kube-apiserver", server_options)
        wait_until("the API server is ready", partial(api.has, "/readyz"))

        client: dict[str, object] = {"kubeconfig": self.layout.kubeconfig, "leader-elect": "false", "secure-port": 0}
        self.start("kube-scheduler", client)
        controller_options: dict[str, object] = {
            "root-ca-file": certificate,
            "flex-volume-plugin-dir": self.layout.state / "volume-plugins",
            # A dead machine is noticed in less than half the usual time.
            "node-monitor-grace-period": "20s",
        }
        self.start("kube-controller-manager", client | controller_options)

    def boot(self, machine: Machine) -> None:
        groups = ControlGroups(machine.name)
        script = [sys.executable, Path(__file__).with_name("machine.py"), self.layout.tools, self.layout.state]
        words = [*machine.in_network, *UNSHARE, *script, machine.number, *self.images]
        with (self.layout.state / f"{machine.name}.log").open("a") as log:
            self.powered[machine] = subprocess.Popen(
                [str(word) for word in words], stdin=subprocess.DEVNULL, stdout=log, stderr=log, preexec_fn=groups.join
            )

    def cut_power(self, machine: Machine) -> None:
        process = self.powered.pop(machine)
        process.kill()
        process.wait()


def is_ready(api: Api, machine: Machine) -> bool:
    if not api.has(f"/api/v1/nodes/{machine.name}"):
        return False
    node = json.loads(api.request("GET", f"/api/v1/nodes/{machine.name}"))
    conditions = {(condition["type"], condition["status"]) for condition in node["status"].get("conditions", [])}
    return ("Ready", "True") in conditions and not node["spec"].get("taints")


def obey(words: list[str], cluster: Cluster, firewall: Firewall) -> None:
    match words:
        case ["cut", number]:
            cluster.cut_power(cluster.layout.machine(int(number)))
        case ["boot", number]:
            cluster.boot(cluster.layout.machine(int(number)))
        case ["policies", "on" | "off" as choice]:
            firewall.is_enforcing = choice == "on"
            firewall.reconcile()
        case _:
            sys.exit(f"the command is {' '.join(words)!r}; allowed: cut NUMBER, boot NUMBER, policies on, policies off")


def serve(cluster: Cluster, gpus: int, network: str) -> None:
    show_only_own_namespaces()
    cluster.lay_cables()
    cluster.write_credentials()
    api = Api(cluster.layout)
    for machine in cluster.machines:
        cluster.boot(machine)
    cluster.start_control_plane(api)
    for machine in cluster.machines:
        wait_until(f"{machine.name} is ready", partial(is_ready, api, machine))
        add_gpus(api, machine, gpus)
    volumes = Volumes(api, cluster.layout)
    firewall = Firewall(api, cluster.machines)
    print(network, flush=True)

    while True:
        try:
            volumes.reconcile()
            firewall.reconcile()
        except OSError as error:
            print(f"the add-ons try again after: {error}", file=sys.stderr)
        if select.select([sys.stdin], [], [], 0.4)[0]:
            line = sys.stdin.readline()
            if not line:
                return
            obey(line.split(), cluster, firewall)
            print("done", flush=True)


def isolate(layout: Layout) -> int:
    """Runs this program again in namespaces and control groups of its own, and removes those afterwards."""
    layout.state.mkdir()
    groups = ControlGroups(f"p2pnode-cluster-{os.getpid()}")
    variables = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    variables["PATH"] = f"{layout.tools}/bin:{variables['PATH']}"
    # The shell becomes `unshare`, so its process id leads to the new network.
    launcher = ["sh", "-c", f'{INSIDE}=/proc/$$/ns/net exec "$@"', "sh"]
    try:
        words = [*launcher, *UNSHARE, "--net", sys.executable, *sys.argv]
        return subprocess.run(words, env=variables, preexec_fn=groups.join, check=False).returncode
    finally:
        groups.remove()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tools", type=Path, help="the folder that `install` has filled")
    parser.add_argument("state", type=Path, help="a new folder for data and logs")
    parser.add_argument("images", type=Path, nargs="*", help="archives of the images that each machine has")
    parser.add_argument("--machines", type=int, default=2)
    parser.add_argument("--gpus", type=int, default=2, help="of each machine")
    options = parser.parse_args()
    layout = Layout(options.tools.resolve(), options.state.resolve())
    if INSIDE not in os.environ:
        sys.exit(isolate(layout))
    images = [image.resolve() for image in options.images]
    serve(Cluster(layout, options.machines, images), options.gpus, network=os.environ[INSIDE])


if __name__ == "__main__":
    main()
