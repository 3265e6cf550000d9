"""The kinds of tests, and which of them can share the machine."""

import enum
import os
import re
import subprocess


class Lane(enum.Enum):
    """A test belongs to the first lane whose pattern matches its id."""

    MEASURED = r"MeasuredNodeTests"
    CONTAINERS = r"^ProcessTests\.ContainerTests|^WorkerTests\.|ReportTests/streams"
    BROWSER = r"BrowserTests|ReportTests/year"
    SIMULATIONS = r"^(Accounts|Gossip|Leases|LedgerSimulator|NodeCore|Simulator|Standing)Tests\."
    PROCESSES = r"^ProcessTests\.|ReportTests/node"
    SMALL = r""

    @classmethod
    def of(cls, test: str) -> "Lane":
        return next(lane for lane in cls if re.search(lane.value, test))

    @property
    def title(self) -> str:
        return self.name.lower()

    @property
    def width(self) -> int:
        """How many of its tests run at once."""
        # Podman's locks and the disks' syncs are shared by the whole machine.
        if self in (Lane.CONTAINERS, Lane.BROWSER, Lane.MEASURED):
            return 1
        return len(os.sched_getaffinity(0))

    def launcher(self) -> list[str]:
        """What goes in front of the command that runs its tests."""
        match self:
            case Lane.BROWSER:
                return own_network()
            case Lane.SIMULATIONS:
                # They only compute, and get what the tests with deadlines leave of the processors.
                return ["chrt", "--idle", "0"]
            case _:
                return []


# Stages run one after another. Within a stage, the rows run side by side, and each row's lanes in order.
STAGES = [
    [
        [Lane.CONTAINERS],
        [Lane.SMALL, Lane.PROCESSES, Lane.BROWSER],
        [Lane.SIMULATIONS],
    ],
    [
        [Lane.MEASURED],
    ],
]


def own_network() -> list[str]:
    """Chromium gives up its requests whenever a network interface comes or goes, as those of any container do."""
    launcher = ["unshare", "--net"]
    if os.getuid() != 0:
        launcher += ["--map-current-user", "--keep-caps"]
    launcher += ["sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    is_allowed = subprocess.run([*launcher, "true"], stderr=subprocess.DEVNULL).returncode == 0
    return launcher if is_allowed else []
