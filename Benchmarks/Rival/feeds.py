"""Signed feeds full of offers, for a book that would take the API a quarter of an hour."""

import hashlib
import random
import time
from collections.abc import Iterator
from typing import NamedTuple

from nacl.signing import SigningKey

MINUTE_MS = 60_000
GPU_CLASS_NUMBER = 2
# Within the default limits for an entry, and for the open orders of a new key.
OFFERS_PER_ENTRY = 250
ENTRIES_PER_FEED = 16


class StoredEntry(NamedTuple):
    author: bytes
    sequence: int
    content: bytes
    signature: bytes


def varint(number: int) -> bytes:
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def message(fields: dict[int, int | bytes]) -> bytes:
    """In Protocol Buffers, by the numbers in proto/."""
    return b"".join(
        varint(number << 3) + varint(value)
        if isinstance(value, int)
        else varint(number << 3 | 2) + varint(len(value)) + value
        for number, value in fields.items()
    )


def offer(now_ms: int) -> bytes:
    """One element of a payload: a GPU for up to a day."""
    start_ms = (now_ms // MINUTE_MS + random.randint(120, 1500)) * MINUTE_MS
    end_ms = start_ms + random.randint(60, 1440) * MINUTE_MS
    price = 100 * random.randint(20_000, 40_000)
    terms = message({1: GPU_CLASS_NUMBER, 2: 1, 3: start_ms, 4: end_ms, 5: price, 6: 1, 7: MINUTE_MS, 9: end_ms})
    return message({1: message({1: terms})})


def entries(network: bytes, orders: int) -> Iterator[StoredEntry]:
    now_ms = time.time_ns() // 1_000_000
    for number in range(orders // OFFERS_PER_ENTRY):
        sequence = number % ENTRIES_PER_FEED + 1
        if sequence == 1:
            key, previous = SigningKey.generate(), network
        author = bytes(key.verify_key)
        payload = b"".join(offer(now_ms) for _ in range(OFFERS_PER_ENTRY))
        content = message({1: author, 2: sequence, 3: previous, 4: now_ms, 5: payload})
        yield StoredEntry(author, sequence, content, key.sign(b"p2pnode/entry/v1\0" + network + content).signature)
        previous = hashlib.blake2b(content, digest_size=32).digest()
