"""An agent with a budget of one dollar, through the official client of the Model Context Protocol and the Python package.

usage: agent.py P2PNODE DATA STORAGE COMMAND, where STORAGE is that of the worker which is to fail.
"""

import asyncio
import json
import os
import subprocess
import sys

import mcp
import p2pnode

program, data, storage, command = sys.argv[1:]


async def main():
    server = mcp.StdioServerParameters(command=program, args=["mcp", "--data", data], env=dict(os.environ))
    async with mcp.Client(server) as client:
        async def call(tool, refused=False, **arguments):
            result = await client.call_tool(tool, arguments)
            assert bool(result.is_error) == refused, result
            return result.content[0].text if refused or tool == "logs" else json.loads(result.content[0].text)

        assert client.protocol_version == "2026-07-28"
        names = [tool.name for tool in (await client.list_tools()).tools]
        assert names == "quote launch status logs results stop curve position".split(), names
        task = {"command": command, "gpus": 1, "duration": "10m", "at_most": 0.9}
        assert (await call("quote", **task))["expected_micros"] == 333_334
        assert "it is outside" in await call("launch", True, task=f"workdir: {storage}\nrun: ls")
        job = (await call("launch", **task))["id"]
        while not await call("results", job=job):
            assert (await call("status", job=job, wait_seconds=1))["state"] != "failed", await call("logs", job=job)
        providers_environment = {name: value for name, value in os.environ.items() if name != "P2PNODE_TOKEN"}
        drain = [program, "worker", "--storage", storage, "--drain", "a test"]
        subprocess.run(drain, env=providers_environment, check=True)
        while "status" not in (status := await call("status", job=job, wait_seconds=10)):
            assert status["state"] != "failed", await call("logs", job=job)
        assert status["state"] == "succeeded" and len(set(status["providers"])) == 2, status
        assert "going on after epoch" in await call("logs", job=job)
        assert (await call("results", job=job, file="outputs/checkpoint.json"))["accuracy"] > 0.8
        await call("results", True, job=job, file="../../train.py")
        refusal = await call("launch", True, **task | {"duration": "30m", "at_most": 2})
        # Both leases count only with the time used.
        left = float(refusal.split("the token has only ")[1].split()[0])
        assert abs(left - (1 - status["spent_micros"] / 1e6)) < 0.002, (refusal, status)


asyncio.run(main())
job = p2pnode.Node(data=data, program=program).launch("echo 42 > outputs/answer; exit 3", duration="5m")
assert job.wait()["status"] == 3 and [path.read_text() for path in job.results()] == ["42\n"], job.logs()
