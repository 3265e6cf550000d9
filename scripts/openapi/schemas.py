"""Turns Swift declarations into the JSON schemas of what `NodeJSON` writes and reads."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from .swift_declarations import Declaration, Property

Schema = dict[str, Any]

REFERENCE_PREFIX = "#/components/schemas/"
INTEGER: Schema = {"type": "integer", "format": "int64"}
PRIMITIVES: dict[str, Schema] = {
    "Bool": {"type": "boolean"},
    "Double": {"type": "number"},
    "String": {"type": "string"},
    "TimeSpan": INTEGER,
    "Timestamp": INTEGER,
    **{f"{sign}Int{bits}": INTEGER for sign in ("", "U") for bits in ("", "16", "32", "64")},
}


class SchemaError(Exception):
    """The structs and the overlay do not make a schema."""


def snake_case(name: str) -> str:
    return re.sub(r"(?<=[a-z0-9])([A-Z])", r"_\1", name).lower()


def description(comment: str) -> str:
    """A comment in the terms of JSON."""
    text = re.sub(r"``(?:\w+/)*(\w+?)(?:Document)?``", lambda link: f"`{symbol(link[1])}`", comment)
    return re.sub(r"\bNil\b", "Omitted", re.sub(r"\bnil\b", "omitted", text))


def symbol(name: str) -> str:
    return name if name[0].isupper() else snake_case(name)


def references(value: object) -> Iterator[str]:
    """The names of the schemas to which a part of the document refers."""
    if isinstance(value, dict):
        if value.get("$ref", "").startswith(REFERENCE_PREFIX):
            yield value["$ref"].removeprefix(REFERENCE_PREFIX)
        value = list(value.values())
    if isinstance(value, list):
        for element in value:
            yield from references(element)


def nullable(schema: Schema) -> Schema:
    if "$ref" in schema:
        return {"oneOf": [schema, {"type": "null"}]}
    cases = {"enum": [*schema["enum"], None]} if "enum" in schema else {}
    return schema | {"type": [schema["type"], "null"]} | cases


@dataclass
class Generator:
    declarations: dict[str, Declaration]
    # The names of schemas that do not follow from their structs' names.
    names: dict[str, str]
    # The structs that are written out wherever they are used.
    inlined: set[str]
    # The types that encode themselves as strings.
    strings: set[str]
    # The enums whose case `unknown` is a real answer.
    may_be_unknown: set[str] = field(default_factory=set)
    # The schemas that clients write. Their optional fields may also be null.
    requests: set[str] = field(default_factory=set)

    def name_of(self, struct: str) -> str:
        return self.names.get(struct, struct.replace("Document", "").replace(".", ""))

    def struct_named(self, name: str) -> Declaration:
        structs = [found for found in self.declarations.values() if not found.is_enum]
        found = [struct for struct in structs if self.name_of(struct.name) == name]
        if not found:
            raise SchemaError(f"no struct has the schema {name}")
        # `Profile` is also the name of what `ProfileDocument` shows.
        return max(found, key=lambda struct: (struct.name in self.names, "Document" in struct.name))

    def all_from(self, roots: set[str]) -> dict[str, Schema]:
        """The schemas with these names, and all to which they refer."""
        schemas: dict[str, Schema] = {}
        missing = sorted(roots)
        while missing:
            name = missing.pop()
            if name not in schemas:
                struct = self.struct_named(name)
                schemas[name] = {"description": description(struct.comment)} | self.of_struct(struct)
                missing += references(schemas[name])
        return dict(sorted(schemas.items()))

    def of_struct(self, struct: Declaration) -> Schema:
        keys = self.declarations.get(f"{struct.name}.CodingKeys")
        coded = [member for member in struct.properties if keys is None or member.name in keys.cases]
        schema: Schema = {"type": "object"}
        schema["properties"] = {snake_case(member.name): self.of_property(member, struct) for member in coded}
        if required := [snake_case(member.name) for member in coded if not member.type.endswith("?")]:
            schema["required"] = required
        return schema

    def of_property(self, member: Property, struct: Declaration) -> Schema:
        try:
            schema = self.of_type(member.type.removesuffix("?"), struct.name)
        except SchemaError as error:
            raise SchemaError(f"{member.place}: {error}") from None
        if member.type.endswith("?") and self.name_of(struct.name) in self.requests:
            schema = nullable(schema)
        return schema | ({"description": description(member.comment)} if member.comment else {})

    def of_type(self, name: str, scope: str) -> Schema:
        if name in PRIMITIVES or name in self.strings:
            return dict(PRIMITIVES.get(name, PRIMITIVES["String"]))
        if values := re.fullmatch(r"\[String: (.+)\]", name):
            return {"type": "object", "additionalProperties": self.of_type(values[1], scope)}
        if items := re.fullmatch(r"\[(.+)\]", name):
            return {"type": "array", "items": self.of_type(items[1], scope)}
        found = self.look_up(name, scope)
        if found.is_enum:
            # The node never sends the case that stands for the values of later versions.
            is_placeholder = "OpenEnum" in found.conformances and found.name not in self.may_be_unknown
            hidden = {"unknown"} if is_placeholder else set()
            return {"type": "string", "enum": [value for case, value in found.cases.items() if case not in hidden]}
        if found.name in self.inlined:
            return self.of_struct(found)
        return {"$ref": REFERENCE_PREFIX + self.name_of(found.name)}

    def look_up(self, name: str, scope: str) -> Declaration:
        """Searches from the innermost type outwards, as Swift does."""
        outer = scope.split(".")
        for depth in range(len(outer), -1, -1):
            if found := self.declarations.get(".".join([*outer[:depth], name])):
                return found
        raise SchemaError(f"the type {name} is unknown")
