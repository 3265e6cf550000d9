"""The library's arguments as the words of a command, and a command's output as its result."""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping, Sequence
from datetime import timedelta
from pathlib import PurePath
from typing import Any, Union

from .errors import Refused

# A line for the shell, or a list of arguments.
Command = Union[str, Sequence[object]]
# The arguments whose options have other names.
OPTION_NAMES = {"gpu_class": "class", "duration": "for"}


def word(value: object) -> str:
    """A path gets slashes, which Windows and the machine both read."""
    if isinstance(value, timedelta):
        return f"{round(value.total_seconds())}s"
    return value.as_posix() if isinstance(value, PurePath) else str(value)


def shell_line(command: Command | None) -> str | None:
    if command is None or isinstance(command, str):
        return command
    return shlex.join(map(word, command))


def option_words(arguments: Mapping[str, object]) -> list[str]:
    """Keyword arguments as the options of a command. A list or a dictionary repeats its option."""
    words = []
    for name, value in arguments.items():
        option = "--" + OPTION_NAMES.get(name, name.replace("_", "-"))
        if value is True:
            words.append(option)
        elif isinstance(value, Mapping):
            words += [f"{option}={key}={word(item)}" for key, item in value.items()]
        elif isinstance(value, (list, tuple)):
            words += [f"{option}={word(item)}" for item in value]
        elif value is not None and value is not False:
            words.append(f"{option}={word(value)}")
    return words


def document_of(status: int, output: str, errors: str) -> Any:
    """What a command has printed with `--json`."""
    if status == 0:
        return json.loads(output)
    raise Refused(reason_in(output, errors.strip() or output.strip()))


def reason_in(problem: str, otherwise: str) -> str:
    try:
        return str(json.loads(problem)["detail"])
    except (ValueError, KeyError, TypeError):
        return otherwise
