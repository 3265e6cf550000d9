"""The address and topic conditions of eth_getLogs."""

from evm import Log
from wire import JSONObject, invalid, parse_data


class LogFilter:
    """Each condition is a set of allowed values. An empty set allows any value."""

    def __init__(self, query: JSONObject) -> None:
        topics = query.get("topics") or []
        if not isinstance(topics, list):
            raise invalid(topics, "a list of topics")
        self._addresses = alternatives(query.get("address"), length=20)
        self._topics = [alternatives(topic, length=32) for topic in topics]

    def matches(self, log: Log) -> bool:
        if self._addresses and log.address not in self._addresses:
            return False
        if len(self._topics) > len(log.topics):
            return False
        return all(not allowed or topic in allowed for allowed, topic in zip(self._topics, log.topics, strict=False))


def alternatives(condition: object, length: int) -> set[bytes]:
    if condition is None:
        return set()
    values = condition if isinstance(condition, list) else [condition]
    return {parse_data(value, length) for value in values}
