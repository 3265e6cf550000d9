"""Which node this computer uses, and with which token."""

from __future__ import annotations

import ipaddress
import json
import os
import re
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from .errors import Refused

LINK_VARIABLE = "P2PNODE_LINK"
TOKEN_PATTERN = r"p2pt_[0-9a-f]{64}"


def client_folder() -> Path:
    """Has the login and this computer's ssh key."""
    return Path.home() / ".p2pnode-client"


def login_file() -> Path:
    return client_folder() / "login.json"


def make_private_folder(path: Path) -> None:
    # On Windows the mode would add an entry for which OpenSSH refuses the folder's files. A profile is private anyway.
    path.mkdir(mode=0o777 if os.name == "nt" else 0o700, parents=True, exist_ok=True)


def replace_file(path: Path, content: bytes) -> None:
    """Writes a private file, completely or not at all."""
    make_private_folder(path.parent)
    with tempfile.NamedTemporaryFile(dir=path.parent, delete=False) as file:
        file.write(content)
    os.replace(file.name, path)


@dataclass(frozen=True)
class Login:
    """A node's address and the secret of a token."""

    address: str
    token: str = field(repr=False)
    allows_unencrypted: bool = False

    def __post_init__(self) -> None:
        if not re.fullmatch(TOKEN_PATTERN, self.token):
            raise Refused("the token is incomplete; it is p2pt_ and 64 digits, as `p2pnode token create` prints it")
        if not (self.address.startswith("https://") or self.is_loopback or self.allows_unencrypted):
            raise Refused(
                f"{self.address} is not encrypted, so others could read your token. Use https or an ssh tunnel, "
                "or add --allow-unencrypted if you trust the network"
            )

    @classmethod
    def from_link(cls, link: str, allows_unencrypted: bool = False) -> Login:
        try:
            parts = urlsplit(link.strip().strip("'\"<>."))
            is_address = parts.scheme in ("http", "https") and parts.hostname and parts.port != 0
        except ValueError:
            is_address = False
        tokens = parse_qs(parts.fragment).get("token") if is_address else None
        if not tokens:
            # The text may be a secret, so it is not repeated.
            raise Refused("this is not a link such as https://gpus.example.org/#token=p2pt_...")
        return cls(f"{parts.scheme}://{parts.netloc}{parts.path.rstrip('/')}", tokens[0], allows_unencrypted)

    @classmethod
    def find(cls, allows_unencrypted: bool = False) -> Login | None:
        """The one in P2PNODE_LINK, or else the saved one. P2PNODE_TOKEN replaces its token."""
        if link := os.environ.get(LINK_VARIABLE):
            login = cls.from_link(link, allows_unencrypted)
        elif login_file().exists():
            login = cls._read()
        else:
            return None
        token = os.environ.get("P2PNODE_TOKEN", login.token).strip()
        return cls(login.address, token, login.allows_unencrypted)

    @classmethod
    def _read(cls) -> Login:
        try:
            saved = json.loads(login_file().read_bytes())
            return cls(saved["address"], saved["token"], saved["allows_unencrypted"])
        except (ValueError, KeyError, TypeError) as error:
            raise Refused(f"{login_file()} is damaged; run `p2pnode login` again") from error

    def save(self) -> None:
        saved = {"address": self.address, "token": self.token, "allows_unencrypted": self.allows_unencrypted}
        replace_file(login_file(), json.dumps(saved).encode())

    @property
    def link(self) -> str:
        return f"{self.address}/#token={self.token}"

    @property
    def is_loopback(self) -> bool:
        host = urlsplit(self.address).hostname or ""
        try:
            return ipaddress.ip_address(host).is_loopback
        except ValueError:
            return host == "localhost"
