// My orders and trades: the state of each, the reason for it, and what can be done.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { go } from "../core/router.js";
import { now, state } from "../core/state.js";
import { fetchWhole } from "../core/sync.js";
import { roundMicros } from "../lib/money.js";
import { isCancellable, isOpen, orderStates, tradeReason } from "../lib/reasons.js";
import { isInterruptible } from "../lib/terms.js";
import { count, plural } from "../lib/text.js";
import { clockWithSeconds, duration, moment, span, utc } from "../lib/time.js";
import { remainder } from "../lib/worth.js";
import { finder } from "../panels/finder.js";
import { whyPanel } from "../panels/why.js";
import { emptyLine, onView, panel, price, setAmount, setID, setMoment, table } from "../panels/ui.js";
import { confirmAmend, confirmCancel, confirmCancelAll } from "../ticket/confirm.js";
import { segments } from "../ticket/fields.js";
import { ticket } from "../ticket/ticket.js";

export function ordersView() {
  return h("div", { class: "stack" }, ordersPanel(), tradesPanel());
}

function ordersPanel() {
  const columns = ["id", "", "", "number", "number", "", "", "number", "actions"];
  let filter = "open";
  const find = finder("orders", () => mark("orders"), { topic: "orders" });
  const cancelAll = h("button", { type: "button", class: "danger", onclick: async () => {
    await fetchWhole("orders");
    draw();
    confirmCancelAll(find.found.filter(isCancellable));
  } });
  const choice = segments("Orders", [["open", "Open"], ["all", "All"]], filter, (value) => {
    filter = value;
    mark("orders");
  });
  const start = (side) => () => {
    go("market", state.gpuClass);
    ticket.fill({ side });
    ticket.focusFirst();
  };
  const list = table("My orders", [
    ["Order", "id"], ["Side"], ["Class"], ["GPUs left", "number"], ["Price", "number"], ["Delivery"], ["State"],
    ["Open value", "number"], ["", "actions"],
  ]);
  const empty = emptyLine("orders", "No orders.");
  const element = panel("My orders", {
    tools: [find.tools, choice, cancelAll,
      h("button", { type: "button", class: "bid", text: "Buy", onclick: start("bid") }),
      h("button", { type: "button", class: "offer", text: "Sell", onclick: start("offer") })],
  }, h("div", { class: "scroll" }, list), empty, find.more);
  const rows = keyedRows(list.body, (item) => item.key,
    (item) => (item.why ? whyRow(item.why, columns.length) : orderRow(columns)));
  const opened = new Set();

  function orderRow(kinds) {
    const line = list.row(kinds);
    const [id, side, grade, left, at, delivery, where, worth, actions] = line.cells;
    let current = null;
    const why = h("button", {
      type: "button", text: "Why not filled?", "aria-expanded": "false", onclick: () => {
        if (!opened.delete(current.id)) opened.add(current.id);
        mark("orders");
      },
    });
    const amend = h("button", { type: "button", text: "Amend", onclick: () => confirmAmend(current) });
    const cancel = h("button",
      { type: "button", class: "danger", text: "Cancel", onclick: () => confirmCancel(current) });
    actions.append(why, amend, cancel);
    line.update = ({ order }) => {
      current = order;
      const canChange = isOpen(order);
      setID(id, order.id, "order");
      setText(side, (order.side === "bid" ? "Buy" : "Sell") + (isInterruptible(order) ? ", interruptible" : ""));
      setAttribute(side, "data-side", order.side);
      setText(grade, order.gpu_classes.length > 3
        ? `${order.gpu_classes[0]} or ${order.gpu_classes.length - 1} others` : order.gpu_classes.join(", "));
      setText(left, canChange ? `${count(order.gpus_left)} of ${count(order.gpus)}` : count(order.gpus));
      setText(at, price(order.price_micros));
      setText(delivery, order.side === "bid"
        ? `${duration(order.duration_ms)} in ${span(order.start_ms, order.end_ms, now())}`
          : span(order.start_ms, order.end_ms, now()));
      setAttribute(delivery, "title", `${utc(order.start_ms)} – ${utc(order.end_ms)}`);
      setText(where, canChange ? `${orderStates[order.state]} until ${moment(order.expiry_ms, now())}`
        : orderStates[order.state] ?? order.state);
      setAttribute(where, "data-state", order.state);
      setAttribute(where, "title", `placed ${utc(order.placed_ms)}`);
      setAmount(worth, worthOf(order));
      for (const button of [why, amend]) setAttribute(button, "hidden", !canChange);
      setAttribute(cancel, "hidden", !isCancellable(order));
      setAttribute(amend, "disabled", order.time_in_force === "ioc" || order.time_in_force === "fok");
      setAttribute(why, "aria-expanded", String(opened.has(order.id)));
    };
    return line;
  }

  function draw() {
    const all = [...state.orders.values()].sort((a, b) => b.placed_ms - a.placed_ms || (a.id < b.id ? -1 : 1));
    const shown = find.page(filter === "open" ? all.filter(isCancellable) : all);
    const wanted = find.found;
    rows(shown.flatMap((order) => [
      { key: order.id, order },
        ...(opened.has(order.id) && isOpen(order) ? [{ key: `why ${order.id}`, why: order.id }] : []),
    ]));
    const closed = all.length - all.filter(isCancellable).length;
    empty.update(wanted.length === 0);
    if (wanted.length === 0 && closed > 0 && !find.isCut && state.loaded.has("orders")) setText(empty,
      `No open orders. ${plural(closed, "order is", "orders are")} closed.`);
    if (find.isSearching) setText(empty, "No orders match your search.");
    setText(cancelAll, find.isSearching ? "Cancel matching" : "Cancel all");
    setAttribute(cancelAll, "hidden", wanted.filter(isCancellable).length < 2);
    setText(element.heading, `My orders${find.note}`);
  }
  onView("orders", ["orders", "network"], draw);
  return element;
}

/** The value of what is left of an order, at its price; nothing for a closed one. */
const worthOf = (order) => (isOpen(order) ? remainder(order) : 0n);

function whyRow(id, columns) {
  const reasons = whyPanel(id);
  const line = h("tr", { class: "why-row" }, h("td", { colspan: columns }, reasons));
  let asked = 0;
  line.update = () => {
    // The reasons change with the book, but fetching them after each change would be too much.
    if (Date.now() - asked < 1000) return;
    asked = Date.now();
    reasons.ask();
  };
  return line;
}

function tradesPanel() {
  const find = finder("trades", () => mark("trades"), { topic: "trades" });
  const list = table("My trades", [
    ["Trade", "id"], ["Role"], ["Class"], ["GPUs", "number"], ["Price", "number"], ["Total", "number"], ["Delivery"],
    ["State"], ["Counterparty", "id"], ["When"],
  ]);
  const empty = emptyLine("trades", "No trades yet.");
  const total = h("span", { class: "note" });
  const element = panel("My trades", { tools: [total, find.tools] }, h("div", { class: "scroll" }, list), empty, find.more);
  const rows = keyedRows(list.body, (trade) => trade.id, () => {
    const line = list.row(["id", "", "", "number", "number", "number", "", "state", "id", ""]);
    const [id, role, grade, gpus, at, sum, delivery, where, other, when] = line.cells;
    line.update = (trade) => {
      setID(id, trade.id, "trade");
      setText(role, (trade.role === "buyer" ? "Bought" : "Sold") + (trade.interruption_notice_ms ? ", interruptible" : ""));
      setAttribute(role, "data-side", trade.role === "buyer" ? "bid" : "offer");
      setText(grade, trade.gpu_class);
      setText(gpus, count(trade.gpus));
      setText(at, price(trade.price_micros));
      setAmount(sum, trade.total_micros);
      setText(delivery, span(trade.start_ms, trade.end_ms, now()));
      setAttribute(delivery, "title", `${utc(trade.start_ms)} – ${utc(trade.end_ms)}`);
      setText(where, `${trade.state}: ${tradeReason(trade, clockWithSeconds)}`);
      setAttribute(where, "data-state", trade.state);
      setID(other, trade.role === "buyer" ? trade.provider : trade.buyer);
      setMoment(when, trade.settled_ms ?? trade.deadline_ms);
    };
    return line;
  });
  onView("orders", ["trades", "network"], () => {
    const own = [...state.trades.values()].filter((trade) => trade.role !== "observer");
    own.sort((a, b) => (b.settled_ms ?? b.deadline_ms) - (a.settled_ms ?? a.deadline_ms) || (a.id < b.id ? -1 : 1));
    rows(find.page(own));
    empty.update(find.found.length === 0);
    if (find.isSearching) setText(empty, "No trades match your search.");
    const settled = find.found.filter((trade) => trade.state === "settled");
    const sum = (role) =>
      settled.filter((trade) => trade.role === role).reduce((all, trade) => all + BigInt(trade.total_micros), 0n);
    const parts = [["buyer", "bought"],
      ["provider", "sold"]].map(([role, word]) => [sum(role), word]).filter(([value]) => value > 0n);
    setText(total, find.isCut ? "" : parts.map(([value, word]) =>
      `${word} for ${roundMicros(value)} ${state.network?.currency ?? ""}`).join(", "));
    setText(element.heading, `My trades${own.length ? ` (${count(own.length)}${find.isCut ? "+" : ""})` : ""}`);
  });
  return element;
}

