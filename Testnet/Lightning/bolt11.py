"""Writes regtest invoices for the stand-in wallets. Their signature is zeros, which only a real wallet would notice."""

import hashlib

ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
GENERATOR = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)
SIGNATURE_LENGTH = 104


def encode(
    millisatoshis: int, payment_hash: bytes, description: str, created_at: int, expiry: int, *, is_hashed: bool = False
) -> str:
    text = description.encode()
    prefix = f"lnbcrt{millisatoshis * 10}p"
    values = [
        *_number(created_at, 7),
        *_field("p", _values(payment_hash)),
        *(_field("h", _values(hashlib.sha256(text).digest())) if is_hashed else _field("d", _values(text))),
        *_field("x", _number(expiry, 4)),
        *[0] * SIGNATURE_LENGTH,
    ]
    return prefix + "1" + "".join(ALPHABET[value] for value in values + _checksum(prefix, values))


def _number(value: int, length: int) -> list[int]:
    return [value >> 5 * place & 31 for place in reversed(range(length))]


def _values(data: bytes) -> list[int]:
    length = -(-8 * len(data) // 5)
    return _number(int.from_bytes(data, "big") << 5 * length - 8 * len(data), length)


def _field(tag: str, data: list[int]) -> list[int]:
    return [ALPHABET.index(tag), *_number(len(data), 2), *data]


def _checksum(prefix: str, values: list[int]) -> list[int]:
    expanded = [ord(letter) >> 5 for letter in prefix] + [0] + [ord(letter) & 31 for letter in prefix]
    residue = 1
    for value in expanded + values + [0] * 6:
        overflow = residue >> 25
        residue = (residue & 0x1FFFFFF) << 5 ^ value
        for bit, term in enumerate(GENERATOR):
            if overflow >> bit & 1:
                residue ^= term
    return _number(residue ^ 1, 6)
