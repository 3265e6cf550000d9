"""One machine of a test cluster: `machine.py TOOLS STATE NUMBER IMAGE...`, as the first process of its namespaces."""

import json
import os
import socket
import subprocess
import sys
from pathlib import Path

from isolation import protect_kernel_settings, run, show_only_own_namespaces, wait_until
from layout import Layout, Machine

RUNTIME_SOCKET = Path("/run/containerd/containerd.sock")


def mount_own_folders(machine: Machine) -> None:
    for name in ("lib", "log"):
        (machine.folder / name).mkdir(parents=True, exist_ok=True)
        run("mount", "--bind", machine.folder / name, f"/var/{name}")
    run("mount", "--make-rshared", "/")


def start_runtime(layout: Layout, machine: Machine, images: list[str]) -> None:
    # Each pod has a link of its own to the machine, so that all its packets pass the machine's firewall.
    addresses = {"type": "host-local", "subnet": machine.pod_range, "routes": [{"dst": "0.0.0.0/0"}]}
    network = {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": addresses}]}
    network_folder = machine.folder / "network"
    network_folder.mkdir(exist_ok=True)
    (network_folder / "pods.conflist").write_text(json.dumps(network))

    configuration = machine.folder / "containerd.toml"
    configuration.write_text(f"""
        version = 2
        disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "localhost/p2pnode-pause:latest"
        # Lowering a process's score needs a capability that a sandboxed host may lack.
        restrict_oom_score_adj = true
        [plugins."io.containerd.grpc.v1.cri".cni]
        bin_dir = "{layout.tools}/debian/usr/lib/cni"
        conf_dir = "{network_folder}"
    """)
    subprocess.Popen([layout.program("containerd"), "--config", configuration])
    wait_until("containerd listens", RUNTIME_SOCKET.exists)
    for image in images:
        run(layout.program("ctr"), "--namespace", "k8s.io", "images", "import", image)


def start_kubelet(layout: Layout, machine: Machine) -> None:
    configuration = machine.folder / "kubelet.json"
    settings = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "containerRuntimeEndpoint": f"unix://{RUNTIME_SOCKET}",
        "authentication": {"x509": {"clientCAFile": str(layout.certificate)}},
        "failSwapOn": False,
        "makeIPTablesUtilChains": False,
        "resolvConf": "",
        "volumePluginDir": "/var/lib/volume-plugins",
        # The host's disk may be almost full, which is no reason to remove images or pods.
        "imageGCHighThresholdPercent": 100,
        "evictionHard": {"memory.available": "100Mi"},
        # A heartbeat every three seconds.
        "nodeLeaseDurationSeconds": 12,
    }
    configuration.write_text(json.dumps(settings))
    options = ["--config", configuration, "--kubeconfig", layout.kubeconfig, "--node-ip", machine.address]
    subprocess.Popen([layout.program("kubelet"), *map(str, options)])


def main() -> None:
    layout = Layout(tools=Path(sys.argv[1]), state=Path(sys.argv[2]))
    machine = layout.machine(int(sys.argv[3]))
    socket.sethostname(machine.name)
    show_only_own_namespaces()
    protect_kernel_settings()
    mount_own_folders(machine)
    start_runtime(layout, machine, images=sys.argv[4:])
    start_kubelet(layout, machine)
    # The first process collects those that have lost their parents.
    while True:
        os.wait()


if __name__ == "__main__":
    main()
