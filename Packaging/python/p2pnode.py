"""Runs tasks on rented GPUs through a p2pnode on this machine, within the budget of a token.

It calls the tools of `p2pnode mcp`, and takes their arguments: task, gpus, gpu_class, duration, at_most, image,
template, near, outputs, and what the machine must have: cores, ram, disk, bandwidth, driver, cuda, probed.
"""

import json
import os
import pathlib
import shlex
import subprocess


class Refused(Exception):
    """The node does not do it, and says why."""


class Node:
    """The node in the directory `data`. Without arguments, P2PNODE_TOKEN and P2PNODE_DATA count."""

    def __init__(self, token=None, data=None, program="p2pnode"):
        self._command = [program, "mcp"] + (["--data", os.path.expanduser(data)] if data else [])
        self._variables = {"P2PNODE_TOKEN": token} if token else {}

    def quote(self, command=None, **arguments):
        """What a task would cost, from whom, and when. Buys nothing.

        `machine` and `terms` are from the provider's profile, and are missing when they are unknown.
        """
        return json.loads(self._call("quote", command=command, **arguments))

    def launch(self, command=None, **arguments):
        """Starts a task in a copy of the present directory. The job goes on when this program ends.

        `command` is a line for the shell, or a list of arguments.
        """
        return Job(self, json.loads(self._call("launch", command=command, **arguments))["id"])

    def _call(self, tool, **arguments):
        if isinstance(arguments.get("command"), (list, tuple)):
            arguments["command"] = shlex.join(map(str, arguments["command"]))
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        done = subprocess.run(
            self._command, input=json.dumps(request), env=os.environ | self._variables, capture_output=True, encoding="utf-8")
        if done.returncode:
            raise Refused(done.stderr.strip())
        result = json.loads(done.stdout)["result"]
        if result.get("isError"):
            raise Refused(result["content"][0]["text"])
        return result["content"][0]["text"]


class Job:
    """A task that was launched under the node's token."""

    def __init__(self, node, id):
        self.node, self.id = node, id

    def status(self, wait_seconds=0):
        """Its state, what it has spent, and its exit status."""
        return json.loads(self.node._call("status", job=self.id, wait_seconds=wait_seconds))

    def wait(self):
        """Its status once it is over."""
        while (status := self.status(50))["state"] not in ("succeeded", "failed", "stopped"):
            pass
        return status

    def logs(self):
        """The end of what it has printed."""
        return self.node._call("logs", job=self.id)

    def results(self):
        """The paths of the outputs that were fetched."""
        folder = pathlib.Path(self.status()["results"])
        return [folder / name for name in json.loads(self.node._call("results", job=self.id))]

    def stop(self):
        """Fetches its outputs and ends it."""
        return json.loads(self.node._call("stop", job=self.id))
