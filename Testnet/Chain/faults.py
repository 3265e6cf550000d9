"""The ways in which a test can make the server misbehave."""

import dataclasses

from wire import invalid, parse_boolean, parse_integer, parse_object


@dataclasses.dataclass
class Faults:
    # Everything but the control methods is answered with HTTP 503.
    down: bool = False
    # How many of the newest blocks the server pretends not to have.
    lag: int = 0
    # The most blocks that eth_getLogs covers.
    max_log_range: int | None = None
    # For how many of the newest blocks the server has the state.
    kept_states: int | None = None
    # What eth_chainId reports. Transactions still need the real id.
    chain_id: int | None = None
    # A transaction with a lower tip, in wei, stays in the mempool.
    min_priority_fee: int = 0

    def replace(self, value: object) -> None:
        """Sets the faults in a JSON object and lifts all others. Changes nothing if the object is invalid."""
        settings = dataclasses.asdict(Faults())
        for name, setting in parse_object(value).items():
            if name not in settings:
                raise invalid(name, ", ".join(settings))
            settings[name] = parse_boolean(setting) if name == "down" else parse_integer(setting)
        vars(self).update(settings)
