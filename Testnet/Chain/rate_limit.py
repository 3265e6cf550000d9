"""The limit that a public server puts on each client."""

import time
from collections import deque


class RateLimit:
    """Admits so many requests in any second. With 0, it admits all."""

    def __init__(self, requests_per_second: int) -> None:
        self._admitted: deque[float] = deque(maxlen=requests_per_second)

    def admits(self) -> bool:
        now = time.monotonic()
        is_full = len(self._admitted) == self._admitted.maxlen
        if is_full and self._admitted and now < self._admitted[0] + 1:
            return False
        self._admitted.append(now)
        return True
