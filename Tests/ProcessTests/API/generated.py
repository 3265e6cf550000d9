"""Generates a client from the description that a node serves, and uses it as a client's author would.

usage: generated.py http://HOST:PORT TOKEN FOLDER
"""

import importlib
import os
import pathlib
import subprocess
import sys

address, token, folder = sys.argv[1:]
os.chdir(folder)
pathlib.Path("settings.yaml").write_text("post_hooks: []")
subprocess.run(
    [sys.executable, "-m", "openapi_python_client", "generate", "--url", f"{address}/openapi.json", "--meta", "none",
     "--output-path", "made", "--config", "settings.yaml", "--fail-on-warning"], check=True)
sys.path.insert(0, folder)
client = importlib.import_module("made").AuthenticatedClient(address, token)
http = client.get_httpx_client()
paths = http.get("/v1/openapi.json").json()["paths"]
assert len(list(pathlib.Path("made/api").glob("*/[a-z]*.py"))) == sum(map(len, paths.values()))
assert importlib.import_module("made.api.orders.standing").sync(client=client).offers == []

*_, first, second = http.get("/v1/orders").json()
for query, wanted in ("limit=1", second), (f"limit=1&before={second['id']}", first):
    answer = http.get(f"/v1/orders?{query}")
    assert [order["id"] for order in answer.json()] == [wanted["id"]] and "warning" not in answer.headers
assert "parameter limt; allowed: scope, limit, before" in http.get("/v1/trades?limt=1").headers["warning"]
assert "parameter a; allowed: none" in http.get("/v1/status?a=1").headers["warning"]
