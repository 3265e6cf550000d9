"""Quotes a bid and an offer for one hour of the day after tomorrow, and leans against its position."""

from __future__ import annotations

import argparse
import json
import sys
import time
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path

import p2pnode

TAG = "maker"
SILENCE = timedelta(seconds=5)
PAUSE = timedelta(seconds=1)
HALF_SPREAD = Decimal("0.05")
# Each GPU-hour that it has bought lowers both prices by this share, and each one sold raises them.
LEAN = Decimal("0.01")
PRICE_STEP = Decimal("0.0001")


@dataclass
class State:
    """The position is saved together with its cursor, so each fill counts exactly once."""

    cursor: str | None = None
    gpu_hours: float = 0

    def save(self, path: Path) -> None:
        draft = path.with_suffix(".new")
        draft.write_text(json.dumps(asdict(self)))
        draft.replace(path)


def count_fills(node: p2pnode.Node, state: State) -> bool:
    """Returns whether there was any activity."""
    items = node.activity(state.cursor, tag=TAG, wait=PAUSE)
    for item in items:
        for hours, sign in ((item.fill, 1), (item.undone, -1)):
            if hours:
                state.gpu_hours += sign * (hours.gpu_hours if hours.side == "bid" else -hours.gpu_hours)
                print(item.kind, hours, flush=True)
        state.cursor = item.cursor
    return bool(items)


def quote(node: p2pnode.Node, gpu_class: str, middle: Decimal) -> None:
    start = datetime.now(timezone.utc).replace(hour=0, minute=0, second=0, microsecond=0) + timedelta(days=2)
    for side, place, factor in (("bid", node.bid, 1 - HALF_SPREAD), ("offer", node.offer, 1 + HALF_SPREAD)):
        price = (middle * factor).quantize(PRICE_STEP)
        orders = [order for order in node.orders(tag=TAG) if order.side == side]
        order = orders.pop() if orders else None
        try:
            # The node offers hours again that a buyer has given back.
            for extra in orders:
                node.cancel(extra)
            if order is None:
                place(gpu_class, 1, price, start=start, end=start + timedelta(hours=1), tag=TAG, post_only=True)
            elif order.start != start:
                node.cancel(order)
            elif order.price != price:
                node.amend(order, price=price)
        except p2pnode.Refused as refusal:
            # The token's limit is reached, or the order has just been filled. The other side goes on.
            print(f"{side}: {refusal}", file=sys.stderr)


def main(gpu_class: str, fair_price: str, state_file: str) -> None:
    node, path = p2pnode.Node(), Path(state_file)
    state = State(**json.loads(path.read_text())) if path.exists() else State()
    while True:
        try:
            node.cancel_after(TAG, SILENCE)
            quote(node, gpu_class, Decimal(fair_price) * (1 - LEAN * Decimal(state.gpu_hours)))
            if count_fills(node, state):
                state.save(path)
        except p2pnode.VoidCursor:
            state = State()
        except p2pnode.Refused as refusal:
            print(refusal, file=sys.stderr)
            time.sleep(PAUSE.total_seconds())


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("gpu_class", "fair_price", "state_file"):
        parser.add_argument(name)
    main(**vars(parser.parse_args()))
