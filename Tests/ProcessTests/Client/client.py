"""The smallest useful peer, written from spec/PROTOCOL.md alone: see "The smallest client" there.

    python3 client.py network.json 127.0.0.1:4000

It joins the market of the genesis file through the node at the address, fetches all feeds that the node holds, checks
every entry's signature, and places an offer of its own. It needs PyNaCl.
"""

import hashlib
import hmac
import json
import os
import socket
import struct
import sys
import time

from nacl.bindings import (
    crypto_aead_chacha20poly1305_ietf_decrypt,
    crypto_aead_chacha20poly1305_ietf_encrypt,
    crypto_scalarmult,
    crypto_scalarmult_base,
)
from nacl.signing import SigningKey, VerifyKey

# The fields of PeerMessage.
HELLO, PUSH, COMPARE, FETCH, FETCH_ANSWER, PING, PONG, NEIGHBOUR, NEIGHBOUR_ANSWER = 1, 2, 3, 4, 5, 8, 9, 20, 21


# --- Protocol Buffers: a message is a dictionary from field numbers to values. ---


def varint(value):
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def encode(message):
    """The canonical encoding: fields in ascending order, and none that says nothing."""
    out = b""
    for number, value in sorted(message.items()):
        for item in value if isinstance(value, list) else [value] if value else []:
            if isinstance(item, int):
                out += varint(number << 3) + varint(item)
            else:
                out += varint(number << 3 | 2) + varint(len(item)) + item
    return out


def read_varint(data, at):
    value = shift = 0
    while True:
        value |= (data[at] & 127) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 128:
            return value, at


def decode(data):
    """All values of each field, in a list."""
    message, at = {}, 0
    while at < len(data):
        key, at = read_varint(data, at)
        if key & 7 == 0:
            value, at = read_varint(data, at)
        else:  # Bytes with their length, or 8 or 4 bytes.
            length, at = read_varint(data, at) if key & 7 == 2 else ({1: 8, 5: 4}[key & 7], at)
            value, at = data[at : at + length], at + length
        message.setdefault(key >> 3, []).append(value)
    return message


# --- Hashes and signatures. ---


def hash32(*parts):
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def signed_bytes(purpose, network, message):
    return b"p2pnode/" + purpose + b"/v1\0" + network + message


# --- The connection: frames, and Noise_XX_25519_ChaChaPoly_BLAKE2b as its initiator. ---


def derive(chain, secret):
    """Noise's HKDF with two outputs."""
    key = hmac.new(chain, secret, hashlib.blake2b).digest()
    first = hmac.new(key, b"\1", hashlib.blake2b).digest()
    return first, hmac.new(key, first + b"\2", hashlib.blake2b).digest()


class Cipher:
    def __init__(self, key):
        self.key, self.count = key[:32], 0

    def nonce(self):
        self.count += 1
        return struct.pack("<4xQ", self.count - 1)

    def seal(self, data, associated=b""):
        return crypto_aead_chacha20poly1305_ietf_encrypt(data, associated, self.nonce(), self.key)

    def open(self, data, associated=b""):
        return crypto_aead_chacha20poly1305_ietf_decrypt(data, associated, self.nonce(), self.key)


class Handshake:
    def __init__(self, network):
        self.hash = self.chain = b"Noise_XX_25519_ChaChaPoly_BLAKE2b".ljust(64, b"\0")
        self.mix(network)

    def mix(self, data):
        self.hash = hashlib.blake2b(self.hash + data).digest()

    def agree(self, secret, public):
        # Raises when the result is zero.
        self.chain, key = derive(self.chain, crypto_scalarmult(secret, public))
        self.cipher = Cipher(key)

    def seal(self, data):
        sealed = self.cipher.seal(data, self.hash)
        self.mix(sealed)
        return sealed

    def open(self, sealed):
        data = self.cipher.open(sealed, self.hash)
        self.mix(sealed)
        return data


class Connection:
    def __init__(self, address, network, identity):
        self.stream = socket.create_connection(address, timeout=20)
        static, ephemeral = os.urandom(32), os.urandom(32)
        noise = Handshake(network)

        self.send_frame(crypto_scalarmult_base(ephemeral))  # e
        noise.mix(crypto_scalarmult_base(ephemeral))
        noise.mix(b"")  # The empty payload.

        frame = self.receive_frame()  # e, ee, s, es, identity proof
        their_ephemeral = frame[:32]
        noise.mix(their_ephemeral)
        noise.agree(ephemeral, their_ephemeral)
        their_static = noise.open(frame[32:80])
        noise.agree(ephemeral, their_static)
        proof = noise.open(frame[80:])
        self.node = proof[:32]
        VerifyKey(self.node).verify(signed_bytes(b"transport", network, their_static), proof[32:])

        public = crypto_scalarmult_base(static)
        frame = noise.seal(public)  # s, se, identity proof
        noise.agree(static, their_ephemeral)
        signature = identity.sign(signed_bytes(b"transport", network, public)).signature
        self.send_frame(frame + noise.seal(bytes(identity.verify_key) + signature))
        self.outbound, self.inbound = (Cipher(key) for key in derive(noise.chain, b""))

    def send_frame(self, body):
        self.stream.sendall(struct.pack(">H", len(body)) + body)

    def receive_frame(self):
        return self.receive_bytes(*struct.unpack(">H", self.receive_bytes(2)))

    def receive_bytes(self, count):
        data = b""
        while len(data) < count:
            more = self.stream.recv(count - len(data))
            if not more:
                sys.exit("the node has closed the connection")
            data += more
        return data

    def send(self, kind, body):
        # An empty message has to be there all the same.
        self.send_frame(self.outbound.seal(encode({kind: [body]})))

    def receive(self, wanted):
        """The next message of a kind. Pings are answered; what else comes in between is left out."""
        while True:
            ((kind, (body,)),) = decode(self.inbound.open(self.receive_frame())).items()
            if kind == PING:
                self.send(PONG, encode({1: decode(body).get(1, [0])[0]}))
            elif kind == wanted:
                return decode(body)


# --- The client. ---


def heads(parts):
    """What a node answers to an empty list: authors, and up to where it holds their feeds."""
    if not parts:
        return
    assert parts[0] == 3 << 6, "the answer is not about all authors"
    count, at = read_varint(parts, 1)
    for _ in range(count >> 1):
        assert parts[at] == 1, "the answer has something other than unlisted feeds"
        author = parts[at + 1 : at + 33]
        sequence, at = read_varint(parts, at + 33)
        yield author, sequence


def fetch(connection, ranges):
    """The entries in {author: (first, last)}, as (entry, signature), as far as the node holds them."""
    feeds = [encode({1: author, 2: first, 3: last}) for author, (first, last) in ranges.items()]
    connection.send(FETCH, encode({1: 1, 2: feeds}))
    entries, begins, done = [], {}, False
    while not done:
        answer = connection.receive(FETCH_ANSWER)
        entries += [(fields[1][0], fields[2][0]) for fields in map(decode, answer.get(2, []))]
        begins |= {fields[1][0]: fields[2][0] for fields in map(decode, answer.get(4, []))}
        done = 3 in answer
    # Of a feed that the node has pruned it says from where on it has it.
    pruned = {author: (first, ranges[author][1]) for author, first in begins.items()}
    return entries + (fetch(connection, pruned) if pruned else [])


def offer(limits, slot, now):
    """A payload that offers as little as can be offered, for a minute that begins with the next slot."""
    start = (now // slot + 1) * slot
    end = start + max(slot, 60_000 // slot * slot)
    terms = {2: limits["lot_gpus"], 3: start, 4: end, 5: limits["price_micros"], 6: limits["lot_gpus"], 7: slot, 9: end}
    return encode({1: encode({1: encode(terms)})})


def main(genesis_path, address):
    genesis = open(genesis_path, "rb").read()
    network, market = hash32(genesis), json.loads(genesis)
    host, port = address.rsplit(":", 1)
    identity = SigningKey.generate()
    author = bytes(identity.verify_key)

    connection = Connection((host, int(port)), network, identity)
    connection.send(HELLO, encode({1: 5, 2: b"client.py"}))
    connection.send(NEIGHBOUR, encode({1: 1, 2: 1}))  # A random link, urgent: there is no other.
    if 1 not in connection.receive(NEIGHBOUR_ANSWER):
        sys.exit("the node has no room for a link")
    print("linked with", connection.node.hex())

    # Field 1 has eight bytes, which `encode` does not know. Then follows an empty list of all authors.
    salt = os.urandom(8)
    connection.send(COMPARE, b"\x09" + salt + encode({2: b"\x80\x00"}))
    answer = {}
    while answer.get(1) != [salt]:  # The node may have begun a comparison of its own, which needs no answer.
        answer = connection.receive(COMPARE)
    ranges = {author: (1, last) for author, last in heads(answer.get(2, [b""])[0])}
    ids = {}
    for entry, signature in fetch(connection, ranges):
        fields = decode(entry)
        node, sequence, previous = fields[1][0], fields[2][0], fields[3][0]
        VerifyKey(node).verify(signed_bytes(b"entry", network, entry), signature)
        if ids.get(node, previous) != previous:
            sys.exit("an entry does not follow the one before it")
        ids[node] = hash32(entry)
        print("entry", sequence, "of", node.hex(), "is signed by its author")

    # The first entry of a new feed follows the network id.
    now = int(time.time() * 1000)
    payload = offer(market["limits"], market["slot_seconds"] * 1000, now)
    entry = encode({1: author, 2: 1, 3: network, 4: now, 5: payload})
    signature = identity.sign(signed_bytes(b"entry", network, entry)).signature
    connection.send(PUSH, encode({1: encode({1: entry, 2: signature})}))
    # The node answers with the entry when it has taken it.
    while fetch(connection, {author: (1, 1)}) != [(entry, signature)]:
        time.sleep(0.1)
    print("placed", hash32(b"p2pnode/order/v1\0", network, author, struct.pack(">QI", 1, 0)).hex())


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
