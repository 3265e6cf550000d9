"""A token at all of its limits can still stop things: stopping.py LINK"""

import contextlib
import io
import sys

import httpx
from p2pnode.commands import RemoteCommand
from p2pnode.connection import Connection
from p2pnode.login import Login

login = Login.from_link(sys.argv[1])


def client():
    headers = {"Authorization": f"Bearer {login.token}"}
    return stack.enter_context(
        httpx.Client(
            base_url=f"{login.address}/v1/",
            headers=headers,
            verify=False,
            trust_env=False,
            # A new connection would be over the token's limit.
            limits=httpx.Limits(keepalive_expiry=None),
        )
    )


def errors_of(*words):
    errors = io.StringIO()
    RemoteCommand(Connection(login), list(words), io.StringIO(), errors).run()
    return errors.getvalue()


with contextlib.ExitStack() as stack:
    first = client()
    assert first.get("tokens", headers={"Host": "localhost:9999"}).status_code == 200, "an ssh tunnel's port is refused"
    assert first.get("tokens", headers={"Host": "example.org:9999"}).status_code == 403
    starts = [first.post("commands", json={"words": ["classes"]}).status_code for _ in range(17)]
    assert starts == [200] * 16 + [429], starts
    assert all(first.post("commands", json={"words": ["end"]}).status_code == 200 for _ in range(20))
    assert [client().get("tokens").status_code for _ in range(100)][-1] == 429

    assert "running 16" not in (refusal := client().post("commands", json={"words": ["classes"]}).text), refusal
    assert "open connections" in refusal, refusal
    assert "`p2pnode jobs` lists" in errors_of("job", "abcd", "stop")
    assert "no lease" in errors_of("end", "abcd")
    assert client().post("jobs/abcd/stop", json={}).status_code == 404

    stranger = client()
    failures = (stranger.get("tokens", headers={"Authorization": "Bearer p2pt_0"}) for _ in range(100_000))
    assert "Valid tokens still work" in next(answer for answer in failures if answer.status_code != 401).text
    assert first.get("tokens").status_code == 200
