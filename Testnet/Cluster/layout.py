"""Where the parts of a test cluster are."""

from dataclasses import dataclass
from pathlib import Path

API_ADDRESS = "10.77.0.1"
API_PORT = 6443
# The address under which pods find the API server: the first of the range for services.
SERVICE_ADDRESS = "10.78.0.1"
SERVICE_RANGE = "10.78.0.0/24"


@dataclass(frozen=True)
class Machine:
    """A kubelet with a container runtime, in namespaces of its own."""

    number: int
    state: Path

    @property
    def name(self) -> str:
        return f"gpu{self.number}"

    @property
    def address(self) -> str:
        return f"10.77.0.{10 + self.number}"

    @property
    def pod_range(self) -> str:
        return f"10.77.{self.number}.0/24"

    @property
    def folder(self) -> Path:
        return self.state / self.name

    @property
    def in_network(self) -> list[str]:
        """The start of a command that runs in the machine's network."""
        return ["nsenter", f"--net=/run/netns/{self.name}"]


@dataclass(frozen=True)
class Layout:
    """The folders of a cluster: `tools` is what `install` has filled, and `state` has its data and logs."""

    tools: Path
    state: Path

    @property
    def certificate(self) -> Path:
        return self.state / "certificate.pem"

    @property
    def key(self) -> Path:
        return self.state / "key.pem"

    @property
    def kubeconfig(self) -> Path:
        return self.state / "admin.kubeconfig"

    def program(self, name: str) -> str:
        return str(self.tools / "bin" / name)

    def machine(self, number: int) -> Machine:
        return Machine(number, self.state)
