"""A stand-in for a language model's server, and clients that time its answers.

Each token carries the time at which it was sent, so both sides must run on one machine.

    token_streams.py serve PORT
    token_streams.py time PORT STREAMS     prints the median time to a first token and delay of a token, in microseconds
    token_streams.py download PORT MIB     reads an answer of that size, after leaving it unread for a while
"""

import asyncio
import statistics
import sys
import time

TOKEN_SECONDS = 0.04
TOKENS_PER_ANSWER = 25
ANSWERS_PER_STREAM = 6
# A token in OpenAI's format is about this long.
TOKEN_BYTES = 200
UNREAD_SECONDS = 2
END_OF_HEAD = b"\r\n\r\n"
LAST_CHUNK = b"0\r\n\r\n"


def chunk(content: bytes) -> bytes:
    return b"%x\r\n%s\r\n" % (len(content), content)


async def write_answer(path: bytes, writer: asyncio.StreamWriter) -> None:
    writer.write(b"HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\ntransfer-encoding: chunked" + END_OF_HEAD)
    if path == b"/v1/completions":
        for _ in range(TOKENS_PER_ANSWER):
            event = b"data: %d" % time.monotonic_ns()
            writer.write(chunk(event.ljust(TOKEN_BYTES) + b"\n\n"))
            await asyncio.sleep(TOKEN_SECONDS)
    elif path.startswith(b"/mebibytes/"):
        for _ in range(int(path.removeprefix(b"/mebibytes/"))):
            writer.write(chunk(bytes(1 << 20)))
            await writer.drain()
    writer.write(LAST_CHUNK)


async def serve_connection(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    try:
        while True:
            head = await reader.readuntil(END_OF_HEAD)
            await write_answer(head.split()[1], writer)
    except (asyncio.IncompleteReadError, ConnectionError):
        writer.close()


async def serve(port: int) -> None:
    server = await asyncio.start_server(serve_connection, "127.0.0.1", port, backlog=1024)
    await server.serve_forever()


class Client:
    """Sends one request after another on the same connection, as OpenAI's client does."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader = reader
        self.writer = writer

    async def ask(self, path: str) -> None:
        self.writer.write(f"POST {path} HTTP/1.1\r\nhost: bench\r\ncontent-length: 0".encode() + END_OF_HEAD)
        head = await self.reader.readuntil(END_OF_HEAD)
        if not head.startswith(b"HTTP/1.1 200"):
            raise RuntimeError(f"the request was refused: {head!r}")

    async def read_chunk(self) -> bytes:
        """Returns nothing at the end of the answer."""
        size = int(await self.reader.readline(), 16)
        framed = await self.reader.readexactly(size + 2)
        return framed[:size]

    async def time_answer(self) -> tuple[int, list[int]]:
        """Returns the time to the first token and the delay of each, in nanoseconds."""
        start = time.monotonic_ns()
        await self.ask("/v1/completions")
        arrivals: list[int] = []
        text = b""
        while content := await self.read_chunk():
            arrivals += [time.monotonic_ns()] * content.count(b"data:")
            text += content
        sent = [int(word) for word in text.split() if word.isdigit()]
        if len(sent) != TOKENS_PER_ANSWER:
            raise RuntimeError(f"an answer had {len(sent)} tokens")
        return arrivals[0] - start, [arrival - departure for arrival, departure in zip(arrivals, sent, strict=True)]


async def connect(port: int) -> Client:
    return Client(*await asyncio.open_connection("127.0.0.1", port))


async def time_streams(port: int, count: int) -> None:
    first_tokens: list[int] = []
    delays: list[int] = []

    async def run_stream(number: int) -> None:
        # Requests arrive evenly, and not all in the same instant.
        await asyncio.sleep(number / count * TOKENS_PER_ANSWER * TOKEN_SECONDS)
        client = await connect(port)
        for _ in range(ANSWERS_PER_STREAM):
            first_token, token_delays = await client.time_answer()
            first_tokens.append(first_token)
            delays.extend(token_delays)
        client.writer.close()

    await asyncio.gather(*map(run_stream, range(count)))
    print(statistics.median(first_tokens) / 1000, statistics.median(delays) / 1000)


async def download(port: int, mebibytes: int) -> None:
    client = await connect(port)
    await client.ask(f"/mebibytes/{mebibytes}")
    await asyncio.sleep(UNREAD_SECONDS)
    size = 0
    while content := await client.read_chunk():
        size += len(content)
    if size != mebibytes << 20:
        raise RuntimeError(f"the answer had {size} bytes")


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["serve", port]:
            asyncio.run(serve(int(port)))
        case ["time", port, count]:
            asyncio.run(time_streams(int(port), int(count)))
        case ["download", port, size]:
            asyncio.run(download(int(port), int(size)))
        case _:
            sys.exit(__doc__)
