"""What the trading calls return. Prices are per GPU-hour, and times are in UTC."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timezone
from decimal import Decimal
from typing import Literal

from .local import Document

Side = Literal["bid", "offer"]
MICROS_PER_UNIT = 1_000_000
SECONDS_PER_HOUR = 3600


def money(micros: int) -> Decimal:
    return Decimal(micros) / MICROS_PER_UNIT


def optional_money(micros: int | None) -> Decimal | None:
    return None if micros is None else money(micros)


def moment(milliseconds: int) -> datetime:
    return datetime.fromtimestamp(milliseconds / 1000, timezone.utc)


@dataclass(frozen=True)
class Order:
    """Its `state` is open, reserved (trades are being decided), suspended, filled, cancelled or expired.

    Only the activity says what it has traded.
    """

    id: str
    side: Side
    state: str
    gpus: int
    gpus_left: int
    price: Decimal
    start: datetime
    end: datetime
    tag: str | None
    #: All fields of the API.
    document: Document = field(repr=False)

    @classmethod
    def read(cls, order: Document) -> Order:
        return cls(
            id=order["id"],
            side=order["side"],
            state=order["state"],
            gpus=order["gpus"],
            gpus_left=order["gpus_left"],
            price=money(order["price_micros"]),
            start=moment(order["start_ms"]),
            end=moment(order["end_ms"]),
            tag=order.get("tag"),
            document=order,
        )


@dataclass(frozen=True)
class Fill:
    """A trade of one of your orders, whose side this is."""

    trade: str
    side: Side
    gpu_class: str
    gpus: int
    price: Decimal
    start: datetime
    end: datetime

    @classmethod
    def read(cls, item: Document) -> Fill:
        terms = item["terms"]
        return cls(
            trade=item["trade"],
            side=terms["side"],
            gpu_class=terms["gpu_class"],
            gpus=terms["gpus"],
            price=money(terms["price_micros"]),
            start=moment(terms["start_ms"]),
            end=moment(terms["end_ms"]),
        )

    @property
    def gpu_hours(self) -> float:
        return self.gpus * (self.end - self.start).total_seconds() / SECONDS_PER_HOUR


@dataclass(frozen=True)
class Activity:
    """An order was placed, amended, cancelled, expired or filled, or the node has given its owner a notice.

    If a trade has `ended` early, `undone` is the part of its `fill` that no longer takes place.
    """

    cursor: str
    kind: str
    time: datetime
    order: str | None
    fill: Fill | None
    undone: Fill | None
    document: Document = field(repr=False)

    @classmethod
    def read(cls, item: Document) -> Activity:
        return cls(
            cursor=item["cursor"],
            kind=item["kind"],
            time=moment(item["time_ms"]),
            order=item.get("order"),
            fill=Fill.read(item) if item["kind"] == "filled" else None,
            undone=Fill.read(item) if item["kind"] == "ended" else None,
            document=item,
        )


@dataclass(frozen=True)
class CurveRow:
    """What other nodes offer and bid for one period.

    `free_gpus` are free throughout. `price` is the average over the time in which enough are free, or None.
    """

    start: datetime
    end: datetime
    free_gpus: int
    price: Decimal | None
    best_offer: Decimal | None
    best_bid: Decimal | None

    @classmethod
    def read(cls, row: Document) -> CurveRow:
        return cls(
            start=moment(row["start_ms"]),
            end=moment(row["end_ms"]),
            free_gpus=row["free_gpus"],
            price=optional_money(row.get("price_micros")),
            best_offer=optional_money(row.get("best_offer_micros")),
            best_bid=optional_money(row.get("best_bid_micros")),
        )


@dataclass(frozen=True)
class Position:
    """The hours of one class that are still ahead. `cost` and `value` are those of the hours that are held."""

    held_gpu_hours: float
    sold_gpu_hours: float
    cost: Decimal
    value: Decimal

    @classmethod
    def read_by_class(cls, position: Document) -> dict[str, Position]:
        held = {hours["gpu_class"]: hours for hours in position["hours"]}
        sold = {hours["gpu_class"]: hours for hours in position["sales"]}
        return {
            name: cls(
                held_gpu_hours=held.get(name, {}).get("gpu_seconds", 0) / SECONDS_PER_HOUR,
                sold_gpu_hours=sold.get(name, {}).get("gpu_seconds", 0) / SECONDS_PER_HOUR,
                cost=money(held.get(name, {}).get("cost_micros", 0)),
                value=money(held.get(name, {}).get("value_micros", 0)),
            )
            for name in sorted(held.keys() | sold.keys())
        }
