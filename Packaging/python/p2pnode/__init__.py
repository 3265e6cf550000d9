"""Rents GPUs and runs tasks within the budget of an API token, through your team's node or one on this machine."""

from .errors import Refused
from .node import Job, Lease, Node

__all__ = ["Job", "Lease", "Node", "Refused"]
