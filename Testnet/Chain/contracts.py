"""The contracts that the chain has from its first block: their addresses, their code, and calls to them."""

import contextlib
import hashlib
import importlib.metadata
import os
from pathlib import Path

from evm import keccak

ESCROW = bytes.fromhex("4020074e9dF2ce1deE5A9C1b5c3f541D02a10003")
COLLECTOR = bytes.fromhex("4020806089470a89826cB9fB1f4059150b550004")
DATA_FEE_ORACLE = bytes.fromhex("420000000000000000000000000000000000000F")
# These have no letters, so their lowercase form is also their EIP-55 form.
TOKEN = bytes.fromhex("7000000000000000000000000000000000000001")
# The same as ISSUER in Token.vy.
ISSUER = bytes.fromhex("1000000000000000000000000000000000000001")

FOLDER = Path(__file__).resolve().parent
CACHE = FOLDER.parents[1] / ".build/chain"
SOURCES = {
    ESCROW: "EscrowStandIn.vy",
    COLLECTOR: "CollectorStandIn.vy",
    TOKEN: "Token.vy",
    DATA_FEE_ORACLE: "DataFeeOracle.vy",
}


def genesis_code() -> dict[bytes, bytes]:
    """The runtime code of each contract, by its address."""
    return {address: runtime_code((FOLDER / name).read_text()) for address, name in SOURCES.items()}


def runtime_code(source: str) -> bytes:
    """Compiles a contract, unless the cache has it."""
    compiler_version = importlib.metadata.version("vyper")
    cached = CACHE / hashlib.sha256(f"{compiler_version}\n{source}".encode()).hexdigest()
    if cached.exists():
        return cached.read_bytes()

    # Loading the compiler takes time that a start with a full cache should not spend.
    import vyper

    output = vyper.compile_code(source, output_formats=["bytecode_runtime"])
    code = bytes.fromhex(output["bytecode_runtime"].removeprefix("0x"))
    # In a read-only checkout, every start compiles.
    with contextlib.suppress(OSError):
        CACHE.mkdir(exist_ok=True)
        # The rename keeps a chain that starts at the same time from reading half a file.
        partial = cached.with_suffix(f".{os.getpid()}")
        partial.write_bytes(code)
        partial.replace(cached)
    return code


def calldata(signature: str, *arguments: int | bytes) -> bytes:
    """Encodes a call whose arguments are all addresses, integers or booleans."""
    words = [value.rjust(32, b"\0") if isinstance(value, bytes) else value.to_bytes(32) for value in arguments]
    return keccak(signature.encode())[:4] + b"".join(words)
