"""Serves a real model under steady load, while the task is updated, one provider is frozen and another is drained.

    soak.py P2PNODE TASK_FOLDER [MINUTES]

Only the streams that are under way on the frozen machine may fail, and the service's cost must be the ledger's.
"""

import collections
import dataclasses
import shutil
import signal
import statistics
import sys
import tempfile
import threading
import time
from pathlib import Path

import openai
from market import HIDDEN, Market, Node, Provider, wait_for

ADDRESS = "127.0.0.1:8000"
REPLICAS = 3
CLIENTS = 3
FROZEN_SECONDS = 150
# Otherwise the hidden provider could choose another provider as its relay, and be frozen with it.
NO_RELAY = "relay: {enabled: false}"
# The model's name tells a client which replica has answered. Batches this small need no BLAS library.
TASK = f"""
name: chat
workdir: .
resources: {{accelerators: H100, ports: 8080}}
envs: {{VERSION: null}}
service: {{readiness_probe: /health, replicas: {REPLICAS}}}
run: |
  exec bin/llama-server --model model.gguf --alias $VERSION/$P2PNODE_JOB --port 8080 --offline \\
    --threads 1 --ctx-size 4096 --ubatch-size 16 --cache-ram 0
"""


@dataclasses.dataclass
class Stream:
    start: float
    version: str | None = None
    job: str | None = None
    first_token: float | None = None
    text: str = ""
    finish_reason: str | None = None
    error: Exception | None = None
    end: float | None = None


class Load:
    """Clients that never repeat a request, so that each failure shows."""

    def __init__(self):
        self.client = openai.OpenAI(base_url=f"http://{ADDRESS}/v1", api_key="none", max_retries=0, timeout=120)
        self.streams = []
        self.threads = []
        self.stopping = threading.Event()
        for _ in range(CLIENTS):
            self.in_background(self.keep_asking)

    def in_background(self, work):
        self.threads.append(threading.Thread(target=work, daemon=True))
        self.threads[-1].start()

    def keep_asking(self):
        while not self.stopping.wait(2):
            self.ask("What is the capital of France?", max_tokens=24)

    def ask(self, question, **options):
        stream = Stream(time.monotonic())
        self.streams.append(stream)
        messages = [{"role": "user", "content": question}]
        try:
            create = self.client.chat.completions.create
            for chunk in create(model="any", messages=messages, stream=True, temperature=0, **options):
                stream.version, stream.job = chunk.model.split("/")
                stream.first_token = stream.first_token or time.monotonic()
                stream.text += chunk.choices[0].delta.content or ""
                stream.finish_reason = chunk.choices[0].finish_reason
        except Exception as error:
            stream.error = error
        stream.end = time.monotonic()

    def occupy(self, jobs):
        """Returns a long stream that is under way at one of these replicas."""
        for _ in range(4 * REPLICAS):
            known = len(self.streams)
            self.in_background(lambda: self.ask("Tell a story.", max_tokens=250, extra_body={"ignore_eos": True}))
            stream = wait_for("a story begins", lambda known=known: self.story_after(known))
            if stream.job in jobs:
                return stream
        raise AssertionError(f"no request has gone to {jobs}")

    def story_after(self, index):
        return next((s for s in self.streams[index:] if len(s.text) > 20 and "capital" not in s.text), None)

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.join()


def total(account, field):
    return account["agreed"][field] + account["claimed"][field]


class Soak:
    def __init__(self, market, task, minutes):
        self.task = task
        self.seconds = minutes * 60
        self.relay = Node(market, "relay", ["relay: {mbit_per_second: 1000, gb_per_month: 100}"])
        self.frozen = Provider(market, "frozen", [NO_RELAY])
        self.drained = Provider(market, "drained", [NO_RELAY])
        self.hidden = Provider(market, "hidden", [HIDDEN])
        self.providers = [self.frozen, self.drained, self.hidden]
        self.renter = Node(market, "renter", [HIDDEN])
        self.task_file = market.folder / "task.yaml"
        self.task_file.write_text(TASK)
        self.start = time.monotonic()

    def tell(self, text):
        print(f"{time.monotonic() - self.start:5.0f} s  {text.strip()}", flush=True)

    def serve(self, version):
        options = ["--yes", "--at-most", "200/day", "--step", "5m", "--listen", ADDRESS, "--env", f"VERSION={version}"]
        self.tell(self.renter.run("serve", self.task_file, *options, folder=self.task))

    def service(self):
        return self.renter.document("service", "chat")

    def ready_jobs(self, *providers):
        ids = [provider.id for provider in providers]
        return [r["job"] for r in self.service()["replicas"] if r["state"] == "ready" and r["provider"] in ids]

    def wait_until(self, part):
        time.sleep(max(0, self.start + part * self.seconds - time.monotonic()))

    def wait_for_replacements(self, lost):
        others = [provider for provider in self.providers if provider is not lost]
        wait_for("the replicas are replaced", lambda: len(self.ready_jobs(*others)) == REPLICAS, seconds=300)
        self.tell(f"{REPLICAS} replicas are ready without the {lost.name} provider")

    def freeze(self, load):
        """Returns the streams that were under way there."""
        jobs = self.ready_jobs(self.frozen)
        story = load.occupy(jobs)
        self.frozen.process.send_signal(signal.SIGSTOP)
        moment = time.monotonic()
        self.tell("a provider is frozen")
        wait_for("the story breaks off", lambda: story.end)
        assert isinstance(story.error, openai.APIError), story
        self.tell(f"its stream has failed after {story.end - moment:.1f} s: {story.error}")
        self.wait_for_replacements(self.frozen)
        time.sleep(max(0, moment + FROZEN_SECONDS - time.monotonic()))
        self.frozen.process.send_signal(signal.SIGCONT)
        return [s for s in load.streams if s.job in jobs and s.start < moment]

    def drain(self, load):
        story = load.occupy(self.ready_jobs(self.drained))
        self.drained.drain()
        self.tell("a provider is drained")
        assert story.end is None, "the story was too short"
        self.wait_for_replacements(self.drained)

    def run(self):
        wait_for("all offers are known", lambda: self.renter.document("status")["orders"] == len(self.providers))
        self.serve("one")
        assert all(self.ready_jobs(provider) for provider in self.providers), self.service()
        relayed = self.ready_jobs(self.hidden)
        self.start = time.monotonic()
        load = Load()
        self.wait_until(0.2)
        self.tell("the task is updated")
        self.serve("two")
        self.wait_until(0.45)
        excused = self.freeze(load)
        self.wait_until(0.75)
        self.drain(load)
        self.wait_until(1)
        load.stop()
        self.tell(self.renter.run("service", "chat"))
        self.check_streams(load.streams, excused)
        assert any(stream.job in relayed for stream in load.streams)
        assert self.relay.document("status")["relaying"]["month_bytes"] > (self.task / "model.gguf").stat().st_size
        self.renter.run("service", "chat", "stop")
        self.check_cost()

    def check_streams(self, streams, excused):
        failed = [stream for stream in streams if stream.error]
        whole = [stream for stream in streams if not stream.error]
        waits = [stream.first_token - stream.start for stream in whole]
        self.tell(f"{len(whole)} streams are whole, and {len(failed)} have failed")
        self.tell(f"time to the first token: median {statistics.median(waits):.2f} s, longest {max(waits):.2f} s")
        assert [stream for stream in failed if stream not in excused] == []
        assert all(stream.finish_reason for stream in whole)
        assert "Paris" in collections.Counter(stream.text for stream in whole).most_common(1)[0][0]
        assert [whole[0].version, whole[-1].version] == ["one", "two"]

    def costs(self):
        """By the service, by the renter's accounts, and by the providers', including what is unconfirmed."""
        bought = sum(total(account, "bought_micros") for account in self.renter.document("accounts"))
        sold = sum(total(account, "sold_micros") for p in self.providers for account in p.document("accounts"))
        return [self.service()["spent_micros"], bought, sold]

    def check_cost(self):
        try:
            wait_for("the service has stopped", lambda: self.service()["state"] == "stopped", seconds=300)
            wait_for("the costs agree", lambda: len(set(self.costs())) == 1, seconds=300)
        finally:
            self.tell(f"by the service, its renter and the providers, it has cost {self.costs()} millionths")
            self.tell(self.renter.run("accounts"))


def main(program, task, minutes="30"):
    folder = Path(tempfile.mkdtemp(prefix="soak-"))
    print(f"If this fails, the logs stay in {folder}.", flush=True)
    market = Market(Path(program).resolve(), folder)
    try:
        soak = Soak(market, Path(task).resolve(), float(minutes))
        try:
            soak.run()
        finally:
            soak.renter.attempt("service", "chat", "stop")
    finally:
        market.close()
    shutil.rmtree(folder)
    print("passed")


if __name__ == "__main__":
    main(*sys.argv[1:])
