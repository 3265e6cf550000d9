// The details of an order, a trade with its lease and receipt, or a node, each with links to the others.

import { get } from "../core/api.js";
import { h, setChildren } from "../core/dom.js";
import { link } from "../core/router.js";
import { currency, now, rentalOf, state } from "../core/state.js";
import { activityText } from "../lib/activity.js";
import { rentalText } from "../lib/leases.js";
import { roundMicros } from "../lib/money.js";
import { RECORD_CAUTION, machineOf, offerFacts, recordText, statedText } from "../lib/profiles.js";
import { gpuHours, shortID, words } from "../lib/text.js";
import { duration, moment, span } from "../lib/time.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { copyLine } from "./copy.js";
import { finder } from "./finder.js";
import { button, download, idButton, price, table } from "./ui.js";

const hoursText = (item) => `${item.duration_ms ? `${duration(item.duration_ms)} in ` : ""}${span(item.start_ms, item.end_ms, now())}`;

const LISTED_TRADES = 20;

/** A row with links to the latest of some trades. */
function tradeLinks(trades) {
  const latest = trades.toSorted((a, b) => b.deadline_ms - a.deadline_ms).slice(0, LISTED_TRADES);
  return latest.length > 0 && ["Trades", latest.map((trade) => [idButton("trade", trade.id), " "])];
}

const kinds = {
  async order(id) {
    const [order, activity, trades] = await Promise.all([
      get(`orders/${id}`), get("activity", { order: id }), get("trades", { scope: "all", order: id, limit: LISTED_TRADES }),
    ]);
    const profile = (order.machine || order.terms) && await get(`profiles/${order.owner}`);
    return [
      ["Summary", `${order.side} of ${order.gpus} × ${order.gpu_classes.join(", ")}, ${order.state}`, "strong"],
      ["Price", `${price(order.price_micros)} ${currency()} per GPU-hour`], ["Hours", hoursText(order)],
      [order.side === "offer" ? "Provider" : "Buyer", idButton("node", order.owner)], ["Record", recordText(order.owner_record)],
      ...Object.entries(order.attributes ?? order.requirements ?? {})
        .filter(([name]) => !(name === "driver" && order.machine?.driver)).map(([name, value]) => [words(name), `${value}`]),
      ...(order.side === "offer" ? offerFacts(profile && machineOf(order, profile), profile?.terms) : []),
      tradeLinks(trades),
      ...activity.map((item) => [moment(item.time_ms, now()), activityText(item, currency(), now())]),
    ];
  },
  async trade(id) {
    const trade = await get(`trades/${id}`);
    const rental = rentalOf(id);
    const lease = rental?.current;
    const receipt = trade.state === "settled" && await get(`receipts/${id}`);
    return [
      ["Summary", `${trade.gpus} × ${trade.gpu_class}, ${trade.state}`, "strong"], ["Hours", hoursText(trade)],
      ["Total", `${roundMicros(trade.total_micros)} ${currency()}, at ${price(trade.price_micros)}`],
      ["Provider", idButton("node", trade.provider)], ["Offer", idButton("order", trade.offer)],
      ["Buyer", idButton("node", trade.buyer)], ["Bid", idButton("order", trade.bid)],
      lease && ["Lease", h("a", { href: link("leases"), text: rentalText(rental, now()) })],
      lease && ["Machine", statedText(lease.machine)], lease && ["Terms", statedText(lease.terms)],
      receipt && ["Receipt", button("Download", null, () => download(`receipt-${shortID(id, 12)}.json`, receipt))],
    ];
  },
  async node(id) {
    const [{ record, account, own }, profile] = await Promise.all([get(`records/${id}`), get(`profiles/${id}`)]);
    const machines = profile.machines.map(({ gpu_class: name, machine }) => [`Per ${name}`, statedText(machine)]);
    return [
      profile.name && ["Calls itself", profile.name],
      [own ? "Your record" : "Record", recordText(record), "strong"], ["", h("small", { text: RECORD_CAUTION })],
      record.since_ms && ["Known since", moment(record.since_ms, now())],
      ["GPU-hours", `${gpuHours(record.sold_gpu_seconds)} sold, ${gpuHours(record.bought_gpu_seconds)} bought`],
      ...(machines.length > 0 ? machines : [["Machines", "not stated"]]), ["Terms", statedText(profile.terms)],
      account && ["Account", h("a", { href: link("money"), text: account.text.balance })],
      tradeLinks([...state.trades.values()].filter((trade) => [trade.provider, trade.buyer].includes(id))),
    ];
  },
};

/** Lets each id open its details. Dialogs lie on top of each other, so Esc leads back. */
export function listenForDetails() {
  addEventListener("click", async ({ target }) => {
    if (target.matches("dialog a[href^='#/']")) for (const dialog of document.querySelectorAll("dialog")) dialog.close();
    const { details: kind, id } = target.dataset;
    if (!kind) return;
    const content = h("div", { "aria-live": "polite", text: "Loading…" });
    ask({ title: `${kind[0].toUpperCase()}${kind.slice(1)} ${shortID(id)}`, body: [content, copyLine(id)] });
    setChildren(content, await kinds[kind](id).then(facts, explainQuestion));
  });
}

/** Lists the orders behind the ladder's prices. */
export function showBookOrders() {
  const orders = [...state.book.orders.values()]
    .sort((a, b) => b.side.localeCompare(a.side) || (a.side === "bid" ? -1 : 1) * (Number(a.price_micros) - Number(b.price_micros)));
  const headings = ["Order", "Side", "Price", "GPUs left", "Hours", "Region", "Per GPU", "Owner", "Record"];
  const list = table("Orders in the book", headings.map((text) => [text]));
  // The book's events carry no sentences, so each provider's profile is read once.
  const profiles = new Map();
  function perGPU(offer) {
    const cell = h("span", { text: offer.machine ? "" : statedText() });
    if (!offer.machine) return cell;
    if (!profiles.has(offer.owner)) profiles.set(offer.owner, get(`profiles/${offer.owner}`));
    profiles.get(offer.owner).then((profile) => cell.append(statedText(machineOf(offer, profile))), () => cell.append("unknown"));
    return cell;
  }
  const draw = () => setChildren(list.body, find.page(orders).map((order) => {
    const row = list.row(headings.map((heading) => (["Per GPU", "Record"].includes(heading) ? "prose" : "")));
    [
      idButton("order", order.id), order.side, price(order.price_micros), order.gpus_left, hoursText(order),
      order.attributes?.region ?? order.requirements?.regions?.join(", ") ?? "",
      order.side === "offer" ? perGPU(order) : "", idButton("node", order.owner),
      recordText(order.owner_record),
    ].forEach((content, index) => row.cells[index].append(content));
    return row;
  }));
  const find = finder("the book", draw, { usual: "Best first" });
  draw();
  ask({ title: `Orders for ${state.gpuClass}`, body: [h("div", { class: "tools" }, find.tools), h("div", { class: "scroll broad" }, list), find.more,
    h("p", { class: "note", text: RECORD_CAUTION })] });
}
