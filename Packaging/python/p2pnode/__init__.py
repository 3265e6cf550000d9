"""Rents GPUs and runs tasks within the budget of an API token, through your team's node or one on this machine."""

from .errors import IncompleteResults, Refused
from .node import Job, Lease, Node

__all__ = ["IncompleteResults", "Job", "Lease", "Node", "Refused"]
