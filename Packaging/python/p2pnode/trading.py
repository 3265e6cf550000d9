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
LONGEST_WAIT_MS = 10_000


def micros(price: Price) -> int:
    try:
        return int((Decimal(str(price)) * MICROS_PER_UNIT).to_integral_value())
    except (InvalidOperation, ValueError, OverflowError) as error:
        raise Refused(f"the price is {price!r}; allowed: a number, such as 2.10") from error


def time_ms(name: str, time: datetime | None) -> int | None:
    """A datetime without a zone is local time."""
    if not isinstance(time, (datetime, type(None))):
        raise Refused(f"{name} is {time!r}; allowed: a datetime")
    return None if time is None else round(1000 * time.timestamp())


def span_ms(name: str, span: timedelta | None) -> int | None:
    if not isinstance(span, (timedelta, type(None))):
        raise Refused(f"{name} is {span!r}; allowed: a timedelta")
    return None if span is None else round(1000 * span.total_seconds())


def given(fields: Mapping[str, object]) -> Document:
    return {name: value for name, value in fields.items() if value is not None}


def path_of(collection: str, name: Order | str) -> str:
    text = name.id if isinstance(name, Order) else name
    if not (isinstance(text, str) and text):
        raise Refused(f"{text!r} names none of the {collection}")
    return f"{collection}/{quote(text, safe='')}"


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
        """Buys the hours from `start` until `end` or for a `duration`, for at most `price`.

        With all three, or without `start`, it buys the cheapest `duration` until `end`, or within a day.
        `fields` are further fields of the API, such as `split=True` or `time_in_force="ioc"`.
        """
        terms = self._terms(gpus, price, start, end, duration) | fields
        if start and duration and not terms.keys() & {"end_ms", "within_ms"}:
            terms["within_ms"] = terms["duration_ms"]
        return self._place("bid", gpu_class, tag, terms)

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

    def cancel_all(
        self, *, tag: str | None = None, side: Side | None = None, gpu_class: str | None = None
    ) -> list[Order]:
        """Cancels the open orders that match, in one request."""
        request = given({"tag": tag, "side": side, "gpu_class": gpu_class})
        return [Order.read(order) for order in self._change("POST", "cancel", request)]

    def cancel_after(self, tag: str, silence: timedelta | None) -> None:
        """Has the node cancel a tag's orders unless this call is repeated in time. None removes the limit."""
        timeout = given({"cancel_after_ms": span_ms("silence", silence)})
        self._backend.send("PUT", path_of("tags", tag), timeout, key=None)

    def orders(self, *, tag: str | None = None, side: Side | None = None, gpu_class: str | None = None) -> list[Order]:
        """The open orders that match, the oldest first."""
        orders = self._get("orders", state="open", tag=tag, side=side, gpu_class=gpu_class)
        return [Order.read(order) for order in orders]

    def curve(self, gpu_class: str, edges: Sequence[datetime] | None = None, *, gpus: int = 1) -> list[CurveRow]:
        """A row for each period between two edges, or else for each of 14 days in UTC."""
        edges_ms = ",".join(str(time_ms("an edge", edge)) for edge in edges) if edges else None
        (curve,) = self._get("curve", gpu_class=gpu_class, edges_ms=edges_ms, gpus=gpus)
        return [CurveRow.read(row) for row in curve["rows"]]

    def position(self, *, tag: str | None = None) -> dict[str, Position]:
        """By class."""
        return Position.read_by_class(self._get("position", tag=tag))

    def activity(
        self, after: str | None = None, *, tag: str | None = None, wait: timedelta | None = None
    ) -> list[Activity]:
        """Up to 1,000 items after a cursor, or from the beginning. It waits for one for `wait`, at most 10 s.

        After a restore of the node, it raises `VoidCursor`.
        """
        wait_ms = min(span_ms("wait", wait) or 0, LONGEST_WAIT_MS)
        items = self._get("activity", after=after or "start", tag=tag, wait_ms=wait_ms, limit=ACTIVITY_PAGE)
        return [Activity.read(item) for item in items]

    @staticmethod
    def _terms(
        gpus: int | None, price: Price | None, start: datetime | None, end: datetime | None, duration: timedelta | None
    ) -> Document:
        return given(
            {
                "gpus": gpus,
                "price_micros": None if price is None else micros(price),
                "start_ms": time_ms("start", start),
                "end_ms": time_ms("end", end),
                "duration_ms": span_ms("duration", duration),
            }
        )

    def _place(self, side: Side, gpu_class: str, tag: str | None, terms: Document) -> Order:
        if "side" in terms:
            raise Refused("the side follows from the call; use bid or offer")
        request = given({"side": side, "gpu_classes": [gpu_class], "tag": tag}) | terms
        return Order.read(self._change("POST", "orders", request))

    def _get(self, path: str, **query: object) -> Any:
        return self._backend.get(f"{path}?{urlencode(given(query), quote_via=quote)}")

    def _change(self, method: str, path: str, body: Document | None) -> Any:
        return self._backend.send(method, path, body, key=str(uuid.uuid4()))
