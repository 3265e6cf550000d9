"""Seeded folders of files with any names that Linux allows. Each file has its own path as its content."""

import os
import random

PIECES = [
    *(bytes([byte]) for byte in b" .+%&#?=:*<>|\"'\\\n\t\x1b~-_"),
    *(text.encode() for text in ["a", "A", "model", "Model", "\u00e9", "e\u0301", "\u00df", "ss", "\u6a21\u578b"]),
    *[b"\xe9", b"%E9", b"\xff\xfe", b"nul", b"COM1", b"comp", b".txt", b"10:00:00", b"x" * 120, b"\xe9" * 100],
]


def fill(folder, seed, count):
    """Returns the contents."""
    generator = random.Random(seed)
    folders = [b""]
    contents = set()
    while len(contents) < count:
        name = b"".join(generator.choices(PIECES, k=generator.choice([1, 1, 2, 3])))[:255]
        relative = generator.choice(folders) + name
        path = os.fsencode(folder) + b"/" + relative
        if os.path.lexists(path):
            continue
        if generator.random() < 0.15 and len(relative) < 600:
            os.mkdir(path)
            folders.append(relative + b"/")
        else:
            with open(path, "wb") as file:
                file.write(relative)
            contents.add(relative)
    return contents
