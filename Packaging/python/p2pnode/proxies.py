"""Chooses the proxy for a node, for requests and shells alike."""

from __future__ import annotations

import re
from urllib.parse import urlsplit
from urllib.request import getproxies, proxy_bypass

from .errors import Refused
from .login import Login

SCHEMES = ("http", "https", "socks5", "socks5h")


def proxy_for(login: Login) -> str | None:
    """The one that the variables or the system's settings name, unless they make an exception for the node."""
    address = urlsplit(login.address)
    # An unencrypted token for this computer must not travel to a proxy.
    if (address.scheme == "http" and login.is_loopback) or proxy_bypass(address.netloc):
        return None
    proxies = getproxies()
    proxy = proxies.get(address.scheme) or proxies.get("all") or proxies.get("socks")
    if not proxy:
        return None
    if "socks" in proxies and (proxy == proxies["socks"] or proxy.startswith("socks")):
        # The systems' settings name no version of SOCKS, and today's servers speak the fifth.
        return "socks5h://" + re.sub(r"^\w+://", "", proxy) if "socks5" not in proxy else proxy
    proxy = proxy if "://" in proxy else f"http://{proxy}"
    if proxy.split("://")[0] not in SCHEMES:
        raise Refused(
            f"this computer's proxy {without_login(proxy)} is not supported. Set HTTPS_PROXY to an http, https or "
            f"socks5 proxy, or add {address.hostname} to NO_PROXY"
        )
    return proxy


def without_login(proxy: str) -> str:
    return re.sub(r"//.*@", "//", proxy)
