"""Adds to the schemas what Swift's types cannot say, such as patterns and bounds."""

from typing import Any

from .schemas import Schema, SchemaError


def find(path: str, schemas: dict[str, Schema]) -> Schema:
    """The schema at a path such as `Lease.id` or `LeaseSetup.keys.items`."""
    name, *steps = path.split(".")
    try:
        schema = schemas[name]
        for step in steps:
            schema = schema["properties"][step] if "properties" in schema else schema[step]
    except KeyError:
        raise SchemaError(f"the overlay names {path}, which does not exist") from None
    return schema


def apply(rules: list[dict[str, Any]], schemas: dict[str, Schema]) -> None:
    for rule in rules:
        for path in rule["of"]:
            schema = find(path, schemas)
            for keyword in rule.get("remove", []):
                if schema.pop(keyword, None) is None:
                    raise SchemaError(f"the overlay removes {keyword} from {path}, which has none")
            schema.update(rule.get("set", {}))
            # TOML has no null.
            if "enum" in rule.get("set", {}) and "null" in schema["type"]:
                schema["enum"] = [*schema["enum"], None]
