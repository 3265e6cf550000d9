"""Keeps a test cluster away from its host's processes, control groups and kernel settings."""

import subprocess
import time
from collections.abc import Callable
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")
# When the first process of a process namespace ends, the kernel ends all others in it.
UNSHARE = ["unshare", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--kill-child", "--mount-proc"]


def run(*words: object) -> None:
    subprocess.run([str(word) for word in words], check=True, stdout=subprocess.DEVNULL)


def wait_until(description: str, holds: Callable[[], bool], seconds: float = 180) -> None:
    deadline = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > deadline:
            raise TimeoutError(f"gave up waiting until {description}")
        time.sleep(0.2)


def hierarchies() -> dict[str, str]:
    """This process's control group in each hierarchy of version 1, by the hierarchy's controllers."""
    fields = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    return {controllers: path for _, controllers, path in fields if controllers}


def mount_point(controllers: str) -> Path:
    return ROOT / controllers.removeprefix("name=")


class ControlGroups:
    """New control groups below those of this process, one in each hierarchy."""

    def __init__(self, name: str) -> None:
        self.folders = [mount_point(kind) / path.lstrip("/") / name for kind, path in hierarchies().items()]
        for folder in self.folders:
            folder.mkdir(exist_ok=True)
            # A new set of processors is empty, and takes no process.
            for inherited in (folder.parent / "cpuset.cpus", folder.parent / "cpuset.mems"):
                if inherited.exists():
                    (folder / inherited.name).write_text(inherited.read_text())

    def join(self) -> None:
        for folder in self.folders:
            (folder / "cgroup.procs").write_text("0")

    def remove(self) -> None:
        """The processes in them take a moment to end."""
        wait_until("the control groups are empty", self._try_to_remove, seconds=60)

    def _try_to_remove(self) -> bool:
        groups = [path.parent for folder in self.folders for path in folder.rglob("cgroup.procs")]
        try:
            for group in sorted(groups, reverse=True):
                group.rmdir()
        except OSError:
            return False
        return True


def show_only_own_namespaces() -> None:
    """Mounts /sys and /run again, so that they have this process's network and control groups and not the host's."""
    kinds = hierarchies()
    run("umount", "--recursive", "--lazy", "/sys")
    run("mount", "--types", "sysfs", "--read-only", "sysfs", "/sys")
    run("mount", "--types", "tmpfs", "tmpfs", ROOT)
    for kind in kinds:
        mount_point(kind).mkdir()
        options = f"none,{kind}" if kind.startswith("name=") else kind
        run("mount", "--types", "cgroup", "--options", options, "cgroup", mount_point(kind))
    run("mount", "--types", "tmpfs", "tmpfs", "/run")


def protect_kernel_settings() -> None:
    """A kubelet changes settings that no namespace covers. It finds the values that it wants, and can write none."""
    wanted = {
        "vm/overcommit_memory": 1,
        "vm/panic_on_oom": 0,
        "kernel/panic": 10,
        "kernel/panic_on_oops": 1,
        "kernel/keys/root_maxkeys": 1_000_000,
        "kernel/keys/root_maxbytes": 25_000_000,
    }
    for section in ("/proc/sys/vm", "/proc/sys/kernel"):
        run("mount", "--bind", "--read-only", section, section)
    for setting, value in wanted.items():
        replacement = Path("/run") / setting.replace("/", ".")
        replacement.write_text(f"{value}\n")
        run("mount", "--bind", replacement, f"/proc/sys/{setting}")
    run("mount", "--bind", "/dev/null", "/dev/kmsg")
