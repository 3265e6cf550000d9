"""Reads the structs and enums of formatted Swift source, as far as their JSON depends on them.

`swift format` gives every declaration its own lines and a fixed indentation, so lines are enough to parse.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

MODIFIERS = r"(?:(?:public|package|internal|private|fileprivate)(?:\(set\))? )*"
TYPE = re.compile(rf"{MODIFIERS}(struct|enum|extension) ([\w.]+)(?:: ([^{{]*))?")
PROPERTY = re.compile(rf"{MODIFIERS}(?:var|let) ([`\w, ]+?)(?:: ([^={{]+?))?(?: = ([^{{]+))?")
OMITTED_IF_FALSE = "@OmittedIfFalse "
CASE = re.compile(r'`?(\w+)`?(?: = "([^"]*)")?')


@dataclass
class Property:
    name: str
    type: str
    comment: str
    place: str


@dataclass
class Declaration:
    """A struct or an enum. Its name includes those of the types around it."""

    name: str
    comment: str
    place: str
    conformances: list[str]
    is_enum: bool
    properties: list[Property] = field(default_factory=list)
    # An enum's raw values, by the names of its cases.
    cases: dict[str, str] = field(default_factory=dict)


def inferred_type(value: str) -> str:
    """The type of a property that has only an initial value. A struct's own constant is the name of its format."""
    if value in ("true", "false"):
        return "Bool"
    if value.startswith(('"', "Self.")):
        return "String"
    if value.isdigit():
        return "Int"
    return re.split(r"\(|\.[a-z]", value)[0]


def comment_text(lines: list[str]) -> str:
    """Joins wrapped lines, and keeps paragraphs and the items of lists apart."""
    text = "\n".join(lines).strip()
    return re.sub(r"(?<!\n)\n(?!\n|- ) *", " ", text)


def add_member(owner: Declaration, line: str, comment: str, place: str) -> None:
    if owner.is_enum:
        if line.startswith("case "):
            for name, value in CASE.findall(line.removeprefix("case ")):
                owner.cases[name] = value or name
    elif stored := PROPERTY.fullmatch(line.removeprefix(OMITTED_IF_FALSE)):
        names, stated_type, value = stored.groups()
        if line.startswith(OMITTED_IF_FALSE):
            stated_type = "Bool?"
        for name in names.replace("`", "").split(", "):
            owner.properties.append(Property(name, stated_type or inferred_type(value or ""), comment, place))


def statements(path: Path) -> Iterable[tuple[int, int, str]]:
    """The lines of a file with their numbers and depths. A list of cases that is wrapped counts as one line."""
    start: tuple[int, int, str] | None = None
    for number, raw in enumerate(path.read_text().splitlines(), start=1):
        line = raw.strip()
        depth = (len(raw) - len(raw.lstrip())) // 2
        current = (start[0], start[1], f"{start[2]} {line}") if start else (number, depth, line)
        start = current if current[2].startswith("case ") and line.endswith(",") else None
        if line and not start:
            yield current


def read_file(path: Path) -> list[Declaration]:
    found: list[Declaration] = []
    # The types around the present line, the outermost first. An extension has only a name.
    scopes: list[tuple[str, Declaration | None]] = []
    comment: list[str] = []
    for number, depth, line in statements(path):
        if line.startswith("///"):
            comment.append(line[4:])
            continue
        text = comment_text(comment)
        comment = []
        if line != "{":
            del scopes[depth:]
        if depth > len(scopes):
            continue
        place = f"{path}:{number}"
        if opening := TYPE.match(line):
            kind, name, conformances = opening.groups()
            full_name = f"{scopes[-1][0]}.{name}" if scopes else name
            declaration = None
            if kind != "extension":
                protocols = (conformances or "").strip().split(", ")
                declaration = Declaration(full_name, text, place, protocols, is_enum=kind == "enum")
                found.append(declaration)
                # An enum on one line.
                add_member(declaration, line.partition("{ ")[2].removesuffix(" }"), text, place)
            scopes.append((full_name, declaration))
        elif scopes and (owner := scopes[-1][1]):
            add_member(owner, line, text, place)
    return found


def read(folders: Iterable[Path]) -> dict[str, Declaration]:
    """By their names. Of two with one name, that in the earlier folder counts."""
    declarations: dict[str, Declaration] = {}
    for folder in folders:
        for path in sorted(folder.rglob("*.swift")):
            for declaration in read_file(path):
                declarations.setdefault(declaration.name, declaration)
    return declarations
