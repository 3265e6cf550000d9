"""An agent that rents through the official client of the Model Context Protocol.

paying_agent.py P2PNODE DATA LOCKED_MICROS WORK_SECONDS wait|leave
"""

import asyncio
import json
import os
import sys

import mcp


async def main(program, data, locked_micros, work_seconds, patience):
    server = mcp.StdioServerParameters(command=program, args=["mcp", "--data", data], env=dict(os.environ))
    async with mcp.Client(server) as client:

        async def call(tool, **arguments):
            result = await client.call_tool(tool, arguments)
            assert not result.is_error, result
            return json.loads(result.content[0].text)

        # On a busy machine, the container can take half a minute to become ready.
        command = f"sleep {work_seconds}; echo 42 > outputs/answer"
        task = {"command": command, "gpus": 1, "duration": "1m", "max_price": 18}
        plan = await call("quote", **task)
        assert plan["locked_micros"] == int(locked_micros), plan
        job = (await call("launch", **task))["id"]
        if patience == "leave":
            return
        while "status" not in (status := await call("status", job=job, wait_seconds=10)):
            assert status["state"] != "failed", status
        assert await call("results", job=job, file="outputs/answer") == 42


asyncio.run(main(*sys.argv[1:]))
