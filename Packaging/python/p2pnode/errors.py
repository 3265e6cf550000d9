"""The package's only error."""


class Refused(Exception):
    """The node or this client does not do it, and says why."""
