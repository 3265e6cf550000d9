// The ladder of a class: GPUs at each price, asks above bids.

import { h, pooledRows, setAttribute, setProperty, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { ticket } from "../ticket/ticket.js";
import { count, plural } from "../lib/text.js";
import { showBookOrders } from "./details.js";
import { emptyLine, onView, panel, price } from "./ui.js";

/** How many levels each side shows; fewer on a phone. */
const LEVELS = 12;
const FEW_LEVELS = 6;
const phone = matchMedia("(max-width: 860px)");

export function ladderPanel() {
  const [asks, bids] = ["ask", "bid"].map((side) => h("div", { class: `levels ${side}` }));
  const middle = h("div", { class: "middle" });
  const empty = emptyLine("book", "No open orders in this class.");
  const fillAsks = pooledRows(asks, LEVELS, () => levelRow("ask"));
  const fillBids = pooledRows(bids, LEVELS, () => levelRow("bid"));
  const depth = h("button", { type: "button", title: "Show each order", onclick: showBookOrders });
  const element = panel("Order book", { className: "ladder", tools: [depth] },
    h("div", { class: "ladder-head", "aria-hidden": "true" },
      ["Price", "GPUs", "Total"].map((text) => h("span", { text }))),
    asks, middle, bids, empty);
  onView("market", ["book"], () => {
    const limit = phone.matches ? FEW_LEVELS : LEVELS;
    const [above, below] = ["offer", "bid"].map((side) => state.book.levels(side, limit));
    const most = Math.max(above.at(-1)?.sum ?? 0, below.at(-1)?.sum ?? 0, 1);
    const item = (level) => ({ ...level, share: level.sum / most });
    // The pool is filled from the top, and the best ask belongs at the bottom, beside the best bid.
    fillAsks(above.map(item).reverse());
    fillBids(below.map(item));
    const [ask, bid] = [state.book.best("offer"), state.book.best("bid")];
    setText(middle, ask !== null && bid !== null ? `spread ${price(ask - bid)}`
      : ask !== null ? "no bids" : bid !== null ? "no offers" : "");
    setText(depth, plural(state.book.orders.size, "order"));
    empty.update(above.length + below.length === 0);
  });
  return element;
}

function levelRow(side) {
  const cells = ["price", "gpus", "sum"].map((name) => h("span", { class: name }));
  let level = null;
  const row = h("button", {
    type: "button", class: "level", onclick: () => {
      ticket.fill({ side: side === "ask" ? "bid" : "offer", price: level.price });
      ticket.focusFirst();
    },
  }, cells);
  row.update = (item) => {
    level = item;
    setText(cells[0], price(item.price));
    setText(cells[1], count(item.gpus));
    setText(cells[2], count(item.sum));
    setAttribute(row, "aria-label", `${side} ${price(item.price)}, ${plural(item.gpus, "GPU")}`);
    setProperty(row, "--share", item.share.toFixed(3));
    setAttribute(row, "data-own", item.own > 0);
    setAttribute(row, "title", [
      plural(item.orders, "order"), item.own > 0 ? `${item.own} of them yours` : "",
      item.silent > 0 ? `${plural(item.silent, "GPU")} from offline nodes, which cannot trade now` : "",
    ].filter(Boolean).join(", "));
  };
  return row;
}
