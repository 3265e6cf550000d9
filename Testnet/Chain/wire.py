"""JSON-RPC errors, and the encodings of parameters."""

import enum
import re

JSONObject = dict[str, object]
ERROR_STRING_SELECTOR = bytes.fromhex("08c379a0")


class ErrorCode(enum.IntEnum):
    """The codes of JSON-RPC, and those that Ethereum's servers add."""

    REVERTED = 3
    REFUSED = -32000
    LIMIT_EXCEEDED = -32005
    RATE_LIMITED = -32016
    INVALID_REQUEST = -32600
    UNKNOWN_METHOD = -32601
    INVALID_PARAMETERS = -32602
    INTERNAL = -32603
    INVALID_JSON = -32700


class RPCError(Exception):
    """An error that is sent to the client."""

    def __init__(self, message: str, code: ErrorCode = ErrorCode.REFUSED, data: bytes | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.data = data

    @staticmethod
    def reverted(output: bytes) -> "RPCError":
        message = "execution reverted"
        if output.startswith(ERROR_STRING_SELECTOR):
            length = int.from_bytes(output[36:68])
            reason = output[68 : 68 + length].decode(errors="replace")
            message += f": {reason}"
        return RPCError(message, ErrorCode.REVERTED, output)

    def to_json(self) -> JSONObject:
        error: JSONObject = {"code": self.code, "message": str(self)}
        if self.data is not None:
            error["data"] = to_hex(self.data)
        return error


def invalid(value: object, allowed: str) -> RPCError:
    return RPCError(f"invalid argument {value!r:.200}; allowed: {allowed}", ErrorCode.INVALID_PARAMETERS)


def to_hex(data: bytes) -> str:
    return "0x" + data.hex()


def parse_quantity(value: object) -> int:
    """Refuses leading zeros, as geth does, so that a client that sends them fails here too."""
    if not isinstance(value, str) or not re.fullmatch(r"0x(0|[1-9a-fA-F][0-9a-fA-F]{0,63})", value):
        raise invalid(value, "0x and a hex number without leading zeros")
    return int(value, 16)


def parse_data(value: object, length: int | None = None) -> bytes:
    if not isinstance(value, str) or len(value) % 2 != 0 or not re.fullmatch(r"0x[0-9a-fA-F]*", value):
        raise invalid(value, "0x and an even number of hex digits")
    data = bytes.fromhex(value[2:])
    if length is not None and len(data) != length:
        raise invalid(value, f"{length} bytes")
    return data


def parse_address(value: object) -> bytes:
    return parse_data(value, 20)


def parse_hash(value: object) -> bytes:
    return parse_data(value, 32)


def parse_integer(value: object, maximum: int = 2**128) -> int:
    """A control method's number. It may be a decimal string, because amounts of wei overflow many JSON encoders."""
    if isinstance(value, str) and re.fullmatch(r"[0-9]{1,78}", value):
        value = int(value)
    if not isinstance(value, int) or isinstance(value, bool) or not 0 <= value <= maximum:
        raise invalid(value, f"an integer from 0 to {maximum}")
    return value


def parse_boolean(value: object) -> bool:
    if not isinstance(value, bool):
        raise invalid(value, "true or false")
    return value


def parse_object(value: object) -> JSONObject:
    if not isinstance(value, dict):
        raise invalid(value, "an object")
    return value
