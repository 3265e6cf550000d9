"""A program on a terminal of its own."""

import contextlib
import fcntl
import os
import re
import select
import signal
import struct
import subprocess
import termios
import time


class Terminal:
    def __init__(self, words, **options):
        self.master, slave = os.openpty()
        # So wide that no sentence is wrapped.
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 50, 500, 0, 0))
        self.process = subprocess.Popen(
            words,
            stdin=slave,
            stdout=slave,
            stderr=slave,
            start_new_session=True,
            **options,
        )
        os.close(slave)
        self.text = ""
        self.position = 0

    def expect(self, pattern, seconds=180):
        """The next match in what it writes. More has to follow, so that the match is whole."""
        deadline = time.monotonic() + seconds
        while not ((match := re.compile(pattern).search(self.text, self.position)) and match.end() < len(self.text)):
            is_readable = select.select([self.master], [], [], max(0, deadline - time.monotonic()))[0]
            chunk = b""
            with contextlib.suppress(OSError):
                chunk = os.read(self.master, 65536) if is_readable else b""
            if not chunk:
                self.close()
                raise AssertionError(f"{self.process.args} has not written {pattern}:\n{self.text}")
            self.text += chunk.decode(errors="replace")
        self.position = match.end()
        return match

    def type(self, line):
        os.write(self.master, line.encode() + b"\n")

    def close(self, waits=False):
        if not waits:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)
        return self.process.wait(120)
