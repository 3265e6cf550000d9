"""A made-up later version of the third network format, built on the smallest client.

    python3 later_client.py NETWORK_ID 127.0.0.1:4000 START_MS STEP

Its feed follows from START_MS, so that each step can be a process of its own. A step ends once the node has taken its
entries. It fails if the node closes the connection, as a node does that bars its peer.
"""

import struct
import sys
import time

import client
from client import encode
from nacl.signing import SigningKey

OPTIONAL, REQUIRED = 21, 22
OFFER, CHECKPOINT = 1, 13
UNKNOWN_MESSAGE = 99
SLOT_MS = 10_000
FULL_RATE = 5_000_000

IDENTITY = SigningKey(bytes(range(32)))
AUTHOR = bytes(IDENTITY.verify_key)


def offer(start, price, extension):
    first = start // SLOT_MS * SLOT_MS
    end = first + 3_600_000
    return encode({1: 2, 2: 4, 3: first, 4: end, 5: price, 6: 1, 7: SLOT_MS, 9: end, extension: b"later"})


def checkpoint(start, sequence, offers):
    totals = encode({1: FULL_RATE, 2: start + 10, 5: [b""]})
    orders = [
        encode({1: 1, 2: index, 3: start + 10, 4: 1, 5: index, 6: terms}) for index, terms in enumerate(offers)
    ]
    return {CHECKPOINT: encode({1: sequence, 2: totals, 3: orders, 8: 1, OPTIONAL: b"later"})}


def feed(network, start, last_note=b"later"):
    """The signed entries. The second one reprices the first offer in a way that the node cannot read."""
    special = offer(start, 1_000_000, REQUIRED)
    repriced = [offer(start, 3_000_000, OPTIONAL), special]
    payloads = [
        [{OFFER: offer(start, 2_000_000, OPTIONAL)}, {OFFER: special}, {OPTIONAL: b"a note"}],
        [{REQUIRED: b"raise my prices"}],
        [checkpoint(start, 3, repriced)],
        [checkpoint(start, 4, repriced)],
        [{OPTIONAL: last_note}],
    ]
    entries, previous = [], network
    for sequence, operations in enumerate(payloads, start=1):
        payload = encode({1: [encode(operation) for operation in operations]})
        entry = encode({1: AUTHOR, 2: sequence, 3: previous, 4: start + 10 * sequence, 5: payload})
        entries.append((entry, IDENTITY.sign(client.signed_bytes(b"entry", network, entry)).signature))
        previous = client.hash32(entry)
    return entries


def connect(network, address):
    host, port = address.rsplit(":", 1)
    connection = client.Connection((host, int(port)), network, IDENTITY)
    connection.send(client.HELLO, encode({1: 5, 2: b"later_client.py"}))
    connection.send(UNKNOWN_MESSAGE, b"from the future")
    connection.send(client.NEIGHBOUR, encode({1: 1, 2: 1}))
    if 1 not in connection.receive(client.NEIGHBOUR_ANSWER):
        sys.exit("the node has no room for a link")
    return connection


def push(connection, entries):
    connection.send(client.PUSH, encode({1: [encode({1: entry, 2: signature}) for entry, signature in entries]}))


def main(network_id, address, start, step):
    network = bytes.fromhex(network_id)
    entries = feed(network, int(start))
    connection = connect(network, address)
    if step == "fork":
        push(connection, feed(network, int(start), last_note=b"another branch")[-1:])
        connection.receive(6)  # The proof of fraud.
        return
    count = {"place": 1, "reprice": 2, "restate": 5}[step]
    push(connection, entries[:count])
    while client.fetch(connection, {AUTHOR: (count, count)}) != [entries[count - 1]]:
        time.sleep(0.1)
    print(client.hash32(b"p2pnode/order/v1\0", network, AUTHOR, struct.pack(">QI", 1, 0)).hex())


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    main(*sys.argv[1:])
