"""Rents GPUs, runs tasks and trades within the limits of an API token, through your team's node or a local one."""

from .documents import Activity, CurveRow, Fill, Order, Position
from .errors import Disconnected, IncompleteResults, Refused, VoidCursor
from .node import Job, Lease, Node

__all__ = [
    "Activity",
    "CurveRow",
    "Disconnected",
    "Fill",
    "IncompleteResults",
    "Job",
    "Lease",
    "Node",
    "Order",
    "Position",
    "Refused",
    "VoidCursor",
]
