// The meaning of states and conditions, in sentences.

import { formatMicros, micros } from "./money.js";
import { plural, shortID } from "./text.js";

/** Whether something of an order can still be traded or proposed. */
export const isOpen = (order) => order.state === "open" || order.state === "reserved";

/** Whether an order is open, or will be again unless it is cancelled. */
export const isCancellable = (order) => isOpen(order) || order.state === "suspended";

/** What is wrong with the node now, and what its owner can do, a sentence each. */
export const nodeTroubles = (status) => [
  ...(status.troubles ?? (status.trouble ? [status.trouble] : [])),
  ...(status.unreached ?? []).map((peer) => `${peer.address} is not reached: ${peer.why}`),
];

/** What each state of an order means. */
export const orderStates = {
  open: "in the book", reserved: "the rest is in trades that are not decided yet", filled: "completely traded",
  cancelled: "cancelled", suspended: "suspended until the machine can deliver it", expired: "expired",
};

/** Why a trade is in its state. */
export function tradeReason(trade, clock) {
  switch (trade.state) {
    case "proposed": return `waits for the maker's answer until ${clock(trade.deadline_ms)}`;
    case "held": return trade.held_because === "purchase_undecided"
      ? `accepted; the purchase that it belongs to is decided by ${clock(trade.confirm_ms)}`
      : "the maker has been silent past the deadline: held until its feed shows what it did";
    case "settled": return trade.purchase ? "both signed, and the purchase is confirmed" : "both signed";
    case "disputed": return "exceeds an order whose owner has committed fraud; the receipt is valid";
    case "rejected": return "the maker declined";
    case "released": return "taken back: the maker did not answer in time";
    default: return "";
  }
}

const conditions = {
  gpu_class: "are of another class", own_order: "are yours too", price: "ask or bid another price",
  region: "are in another region", vram: "have less memory", interconnect: "have another interconnect",
  watts: "draw more power", co2: "emit more CO2", probed: "only declare what must be probed",
  provider: "are of a provider that is not acceptable", record: "have a record that is not good enough",
  window: "share too few hours", gpus: "have too few GPUs free in one run", stale_owner: "have a silent owner",
  already_tried: "were tried a moment ago", later: "came later, so their owners propose",
  together: "are together not enough for all or none", post_only: "would be taken, which post-only forbids",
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

const singular = {
  "ask or bid": "asks or bids", "are together": "is", are: "is", were: "was", have: "has", ask: "asks", bid: "bids",
  draw: "draws", emit: "emits", share: "shares", "only declare": "only declares",
  "came later, so their owners propose": "came later, so its owner proposes",
};

/** What is said of several orders, said of one. */
function ofOne(text) {
  const start = Object.keys(singular).find((words) => text.startsWith(words));
  return start ? text.replace(start, singular[start]) : text;
}

/** What the owner of a bid can do about a condition. */
const remedies = {
  gpu_class: "accept more classes", region: "allow more regions", window: "allow a later end", gpus: "split the bid, or ask for fewer",
  ...Object.fromEntries(["vram", "interconnect", "watts", "co2", "probed", "provider", "record"].map((name) => [name, "demand less"])),
};

function remedy(condition, { order, best_counter_price_micros: best }) {
  const isBid = order.side === "bid";
  if (condition !== "price") return isBid && remedies[condition] ? `${conditions[condition]}: ${remedies[condition]}` : null;
  const gap = best === undefined ? 0n : micros(best) - micros(order.price_micros);
  return (isBid ? "ask more than your limit: raise it" : "bid less than your price: lower it")
    + ((isBid ? gap > 0n : gap < 0n) ? ` to ${formatMicros(best)}` : "");
}

const absences = {
  silent: "is silent", no_answer: "did not answer this node", false_checkpoint: "contradicts its own feed",
  credit: "and this node have used up their credit",
};

/** For whom an order waits that could trade otherwise, or "". */
function awaited({ waits_for_owners: owners = [] }, others) {
  if (owners.length === 0) return "";
  const [{ owner, because, trades }] = owners;
  const more = owners.length > 1 ? `, and for ${plural(owners.length - 1, "other node")} like it` : "";
  const what = trades > 0 ? `${plural(trades, "trade")} proposed to it ${trades === 1 ? "is" : "are"} not decided`
    : `it has a matching ${others}, which is not taken now`;
  return `It waits for ${shortID(owner)}, which ${absences[because] ?? because}${more}: ${what}.`;
}

/** Why an order has not traded, in one sentence. */
export function whySentence(why) {
  const isBid = why.order.side === "bid";
  const others = isBid ? "offer" : "bid";
  if (why.waits_for_purchase) return "It waits for the end of the node's open purchase; there is one at a time.";
  if (why.purchase) {
    return `A purchase of ${plural(why.purchase.legs, "leg")} is open: ${why.purchase.accepted} accepted.`;
  }
  const absent = awaited(why, others);
  if (absent) return absent;
  if (why.undecided > 0) {
    return `${plural(why.undecided, "trade")} of it ${why.undecided === 1 ? "is" : "are"} not decided yet.`;
  }
  if (why.matching > 0) return `${plural(why.matching, others)} can be taken now.`;
  if (why.counter_orders === 0) return `There is no ${others} in the book.`;
  return `None of ${plural(why.counter_orders, others)} can be taken.`;
}
