// The meaning of states and conditions, in sentences.

import { formatMicros } from "./money.js";
import { plural, shortID } from "./text.js";

/** Whether something of an order can still be traded or proposed. */
export const isOpen = (order) => order.state === "open" || order.state === "reserved";

/** Whether an order is open, or will be again unless it is cancelled. */
export const isCancellable = (order) => isOpen(order) || order.state === "suspended";

/** What is wrong with the node now, and what its owner can do, a sentence each. */
export const nodeTroubles = (status) => [
  ...(status.troubles ?? [])
    .filter((text) => !status.reminders?.includes(text))
    .map((text) => text.replaceAll("`", "")),
  ...(status.unreached ?? []).map((peer) => `${peer.address} is unreachable: ${peer.why}`),
];

/** How far the node has caught up with the market and what that means, from `catch_up` in its status. */
export function catchUpSentence({ stage, isolated, fetched_feeds: fetched, total_feeds: total }) {
  if (stage === "fetching_prices") return "It is fetching recent prices, so the index and the charts are incomplete.";
  const progress = isolated ? "No peers are connected"
    : stage === "fetching_feeds" ? `It has fetched ${fetched} of ${plural(total, "feed")}`
    : "It is waiting for peers";
  return `${progress}. Offers may be missing, so quotes and purchases have to wait.`;
}

/** What each state of an order means. */
export const orderStates = {
  open: "open", reserved: "reserved by pending trades", filled: "filled",
  cancelled: "cancelled", suspended: "suspended until the machine is available", expired: "expired",
};

/** Why a trade is in its state. */
export function tradeReason(trade, clock) {
  if (trade.lapsed) return "but its booking has lapsed, because it was not paid for";
  if (trade.cancelled) return "but the buyer has cancelled its booking";
  switch (trade.state) {
    case "proposed": return `waiting until ${clock(trade.deadline_ms)} for the other side to answer`;
    case "held": return trade.held_because === "purchase_undecided"
      ? `accepted; the whole purchase will be decided by ${clock(trade.confirm_ms)}`
      : "the other side went offline, so the result is unknown until it returns";
    case "settled": return trade.purchase ? "signed by both sides, and the purchase is confirmed" : "signed by both sides";
    case "disputed": return "the order's owner committed fraud and sold too much; the receipt is still valid";
    case "rejected": return "the other side declined";
    case "released": return "withdrawn, after it was declined or not answered in time";
    default: return "";
  }
}

const conditions = {
  gpu_class: "are for another GPU class", own_order: "are your own", price: "have a different price",
  region: "are in another region", vram: "have too little GPU memory", interconnect: "have another interconnect",
  watts: "draw too much power", co2: "emit too much CO2", probed: "have figures that are declared, not measured",
  provider: "are from an excluded provider", record: "have a provider whose record is not good enough",
  interruptible: "have other terms for interruptions",
  window: "have too few hours in common", gpus: "have too few free GPUs", stale_owner: "have an owner that is offline",
  already_tried: "were tried a moment ago", later: "are newer, so the other side proposes the trade",
  together: "are not enough to fill the whole order", post_only: "would trade immediately, which post-only forbids",
};

/** The conditions that ruled out counter-orders, the most frequent first: `{count, text}`. */
export function ruledOut(why) {
  return why.conditions.filter(({ ruled_out: count }) => count > 0)
    .sort((a, b) => b.ruled_out - a.ruled_out)
    .map(({ condition, ruled_out: count }) => {
      const text = (why.order && remedy(condition, why)) ?? conditions[condition] ?? condition;
      return { count, text: count === 1 ? ofOne(text) : text };
    });
}

const singular = { are: "is", were: "was", have: "has", ask: "asks", bid: "bids", draw: "draws", emit: "emits" };

/** What is said of several orders, said of one. */
function ofOne(text) {
  const start = Object.keys(singular).find((words) => text.startsWith(words));
  return start ? text.replace(start, singular[start]) : text;
}

/** What the owner of a bid can do about a condition. */
const remedies = {
  gpu_class: "accept more classes", region: "allow more regions", window: "allow a later end", gpus: "split the bid or ask for fewer GPUs",
  ...Object.fromEntries(["vram", "interconnect", "watts", "co2", "probed", "provider", "record"].map((name) => [name, "relax this requirement"])),
};

function remedy(condition, { order, matching_price_micros: matching, chain }) {
  const isBid = order.side === "bid";
  if (condition !== "price") {
    if (chain && condition === "window") return "cover only a part of its hours: the console's `bid` can buy adjacent offers together";
    return isBid && remedies[condition] ? `${conditions[condition]}: ${remedies[condition]}` : null;
  }
  const problem = isBid ? "ask more than your limit" : "bid less than your price";
  return matching === undefined ? problem : `${problem}: ${isBid ? "raise" : "lower"} it to ${formatMicros(matching)}`;
}

const absences = {
  silent: "is offline", no_answer: "did not answer", false_checkpoint: "contradicts its own feed",
  credit: "has reached a credit limit with this node",
};

/** For whom an order waits that could trade otherwise, or "". */
function awaited({ waits_for_owners: owners = [] }, others) {
  if (owners.length === 0) return "";
  const [{ owner, because, trades }] = owners;
  const more = owners.length > 1 ? `, and for ${plural(owners.length - 1, "other node")}` : "";
  const what = trades > 0 ? `${plural(trades, "trade")} with it ${trades === 1 ? "is" : "are"} still pending`
    : `Its matching ${others} is skipped for now`;
  return `The order is waiting for ${shortID(owner)}, which ${absences[because] ?? because}${more}. ${what}.`;
}

/** Why an order has not traded, in one sentence. */
export function whySentence(why) {
  const isBid = why.order.side === "bid";
  const others = isBid ? "offer" : "bid";
  if (why.paused) return "Trading is paused. To continue, run: p2pnode resume";
  if (why.waits_for_purchase) return "The order is waiting for another purchase to finish. A node makes one at a time.";
  if (why.purchase) {
    return `A purchase in ${plural(why.purchase.legs, "part")} is in progress, with ${why.purchase.accepted} accepted so far.`;
  }
  const absent = awaited(why, others);
  if (absent) return absent;
  if (why.undecided > 0) {
    return `${plural(why.undecided, "trade")} ${why.undecided === 1 ? "is" : "are"} still pending.`;
  }
  if (why.matching > 0) return `${plural(why.matching, others)} can trade with it now.`;
  if (why.counter_orders === 0) return `There are no ${others}s in the order book.`;
  return `No ${others} matches (${plural(why.counter_orders, others)} checked).`;
}
