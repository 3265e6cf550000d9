"""The library's calls for orders and prices. Each is one request to the node's API."""

from __future__ import annotations

import uuid
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from decimal import Decimal, InvalidOperation
from typing import TYPE_CHECKING, Any, Union
from urllib.parse import quote, urlencode

from .documents import MICROS_PER_UNIT, Activity, CurveRow, Order, Position, Side
from .errors import Refused
from .local import Document, LocalNode

if TYPE_CHECKING:
    from .team import TeamNode

Price = Union[Decimal, float, str]
ACTIVITY_PAGE = 1000


def micros(price: Price) -> int:
    try:
        return int((Decimal(str(price)) * MICROS_PER_UNIT).to_integral_value())
    except (InvalidOperation, ValueError, OverflowError) as error:
        raise Refused(f"the price is {price!r}; allowed: a number, such as 2.10") from error


def milliseconds(value: datetime | timedelta | None) -> int | None:
    """A datetime without a zone is local time."""
    if value is None:
        return None
    if not isinstance(value, (datetime, timedelta)):
        raise Refused(f"{value!r} must be a datetime or a timedelta")
    return round(1000 * (value.timestamp() if isinstance(value, datetime) else value.total_seconds()))


def given(fields: Mapping[str, object]) -> Document:
    return {name: value for name, value in fields.items() if value is not None}


def path_of(collection: str, name: Order | str) -> str:
    return f"{collection}/{quote(name.id if isinstance(name, Order) else name, safe='')}"


class Trading:
    """The part of `Node` that trades. With a token, it sees only that token's orders."""

    _backend: LocalNode | TeamNode

    def bid(
        self,
        gpu_class: str,
        gpus: int,
        price: Price,
        *,
        start: datetime | None = None,
        end: datetime | None = None,
        duration: timedelta | None = None,
        tag: str | None = None,
        **fields: object,
    ) -> Order:
        """Buys the hours from `start` to `end`, or the cheapest `duration` between them, for at most `price`.

        `fields` are further fields of the API, such as `split=True` or `time_in_force="ioc"`.
        """
        return self._place("bid", gpu_class, tag, self._terms(gpus, price, start, end, duration) | fields)

    def offer(
        self,
        gpu_class: str,
        gpus: int,
        price: Price,
        *,
        start: datetime | None = None,
        end: datetime | None = None,
        duration: timedelta | None = None,
        tag: str | None = None,
        **fields: object,
    ) -> Order:
        """Sells the hours from `start` to `end`, or for a `duration`, for at least `price`."""
        return self._place("offer", gpu_class, tag, self._terms(gpus, price, start, end, duration) | fields)

    def amend(
        self,
        order: Order | str,
        *,
        gpus: int | None = None,
        price: Price | None = None,
        start: datetime | None = None,
        end: datetime | None = None,
        duration: timedelta | None = None,
        **fields: object,
    ) -> Order:
        """Changes what is named. `gpus` includes those that a bid has bought."""
        terms = self._terms(gpus, price, start, end, duration) | fields
        return Order.read(self._change("PATCH", path_of("orders", order), terms))

    def cancel(self, order: Order | str) -> Order:
        return Order.read(self._change("DELETE", path_of("orders", order), None))

    def cancel_all(self, *, tag: str | None = None, side: Side | None = None, gpu_class: str | None = None) -> list[Order]:
        """Cancels the open orders that match, in one request."""
        request = given({"tag": tag, "side": side, "gpu_class": gpu_class})
        return [Order.read(order) for order in self._change("POST", "orders/cancel", request)]

    def cancel_after(self, tag: str, silence: timedelta | None) -> None:
        """Has the node cancel a tag's orders unless this call is repeated in time. None removes the limit."""
        self._backend.send("PUT", path_of("tags", tag), given({"cancel_after_ms": milliseconds(silence)}), key=None)

    def orders(self, *, tag: str | None = None, side: Side | None = None, gpu_class: str | None = None) -> list[Order]:
        """The open orders that match, the oldest first."""
        return [Order.read(order) for order in self._get("orders", state="open", tag=tag, side=side, gpu_class=gpu_class)]

    def curve(self, gpu_class: str, edges: Sequence[datetime] | None = None, *, gpus: int = 1) -> list[CurveRow]:
        """A row for each period between two edges, or else for each of 14 days in UTC."""
        edges_ms = ",".join(str(milliseconds(edge)) for edge in edges) if edges else None
        (curve,) = self._get("curve", gpu_class=gpu_class, edges_ms=edges_ms, gpus=gpus)
        return [CurveRow.read(row) for row in curve["rows"]]

    def position(self, *, tag: str | None = None) -> dict[str, Position]:
        """By class."""
        return Position.read_by_class(self._get("position", tag=tag))

    def activity(
        self, after: str | None = None, *, tag: str | None = None, wait: timedelta | None = None
    ) -> list[Activity]:
        """Up to 1,000 items after a cursor, or from the beginning. It waits for one for at most `wait`, up to 10 seconds.

        After a restore of the node, it raises `VoidCursor`.
        """
        items = self._get("activity", after=after or "start", tag=tag, wait_ms=milliseconds(wait), limit=ACTIVITY_PAGE)
        return [Activity.read(item) for item in items]

    @staticmethod
    def _terms(
        gpus: int | None, price: Price | None, start: datetime | None, end: datetime | None, duration: timedelta | None
    ) -> Document:
        times = {"start_ms": milliseconds(start), "end_ms": milliseconds(end), "duration_ms": milliseconds(duration)}
        return given({"gpus": gpus, "price_micros": None if price is None else micros(price), **times})

    def _place(self, side: Side, gpu_class: str, tag: str | None, terms: Document) -> Order:
        request = given({"side": side, "gpu_classes": [gpu_class], "tag": tag}) | terms
        return Order.read(self._change("POST", "orders", request))

    def _get(self, path: str, **query: object) -> Any:
        return self._backend.get(f"{path}?{urlencode(given(query))}")

    def _change(self, method: str, path: str, body: Document | None) -> Any:
        return self._backend.send(method, path, body, key=str(uuid.uuid4()))
