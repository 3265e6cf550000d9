"""Every read route of the OpenAPI document."""

import http
import json
from collections.abc import Iterator

from subject import GPU_CLASS, ROOT, Case, Subject, Use, require_declared

DESCRIPTION = ROOT / "Sources/Node/Dashboard/Site/openapi.json"
# The views of the page follow it.
STREAM = "/v1/events"
# What the id in a path names. Any other is looked for in vain.
COLLECTIONS = {"orders": "order", "trades": "lease", "receipts": "lease", "leases": "lease", "rentals": "lease"}
UNKNOWN_ID = "0" * 10
QUERIES = {
    "/v1/depth": [f"gpu_class={GPU_CLASS}"],
    "/v1/candles": [f"gpu_class={GPU_CLASS}"],
    "/v1/book": ["", f"gpu_class={GPU_CLASS}&limit=20"],
    "/v1/evidence": ["id={lease}"],
    "/v1/rentals": ["", "limit=20", "state=ready"],
    "/v1/rentals/{id}/file": ["path=file"],
    "/v1/orders": ["", "limit=20", "state=open&limit=20"],
    **{
        f"/v1/{path}": ["", "limit=20"]
        for path in ("trades", "receipts", "leases", "accounts", "accounts/{node}", "charges")
    },
}


def get(path: str, query: str) -> Case:
    def run(subject: Subject) -> Use:
        name = subject.names.get(COLLECTIONS.get(path.removeprefix("/v1/").split("/")[0], ""), UNKNOWN_ID)
        target = f"{path}?{query}".format(**subject.names, id=name, invoice=UNKNOWN_ID).removesuffix("?")
        status, answer = subject.request("GET", target)
        if status == http.HTTPStatus.BAD_REQUEST and b"required" in answer:
            raise RuntimeError(f"{path} needs an entry in QUERIES: {answer.decode()}")
        return Use(len(answer))

    return run


def cases() -> Iterator[tuple[str, Case]]:
    paths = [path for path, methods in json.loads(DESCRIPTION.read_text())["paths"].items() if "get" in methods]
    require_declared([*QUERIES, STREAM], paths)
    for path in paths:
        for query in [] if path == STREAM else QUERIES.get(path, [""]):
            yield f"GET {path}?{query}".removesuffix("?"), get(path, query)
