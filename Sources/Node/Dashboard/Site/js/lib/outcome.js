// What has become of an order, in words.

import { micros, roundMicros } from "./money.js";
import { isOpen } from "./reasons.js";
import { gpuHours, plural } from "./text.js";
import { moment } from "./time.js";

const SETTLED = new Set(["settled", "disputed"]);
const UNDECIDED = new Set(["proposed", "held"]);

/**
 * What has happened to an order since it was placed: `{title, sentences, trades}`.
 *
 * @param order the order as the API answers with it.
 * @param trades trades in any order; those of other orders are ignored.
 * @returns with `trades` the order's settled ones, the earliest delivery first.
 */
export function outcomeOf(order, trades, currency, now) {
  const isBid = order.side === "bid";
  const [done, doing, noun, other] = isBid ? ["Bought", "Buying", "bid", "provider"] : ["Sold", "Selling", "offer", "buyer"];
  const own = [...trades].filter((trade) => trade[order.side] === order.id);
  const settled = own.filter((trade) => SETTLED.has(trade.state)).sort((a, b) => a.start_ms - b.start_ms);
  const undecided = own.filter((trade) => UNDECIDED.has(trade.state));
  const isImmediate = order.time_in_force === "ioc" || order.time_in_force === "fok";
  const waits = order.state === "open" && !isImmediate;
  const sentences = [];
  if (undecided.length > 0) {
    sentences.push(`${amount(undecided, isBid)}: waiting for the ${undecided.length === 1 ? other : `${other}s`} to sign.`);
  }
  if (waits) {
    const what = own.length === 0 ? `The ${noun}` : "The remainder";
    sentences.push(`${what} stays open until ${moment(order.expiry_ms, now)}.`);
  }
  if (!isOpen(order) && order.state !== "filled") {
    sentences.push(settled.length > 0 ? `The remainder is ${order.state}.`
      : isImmediate ? `Nothing could be ${done.toLowerCase()} immediately on these terms, so the ${noun} was cancelled.`
      : `The ${noun} is ${order.state}.`);
  }
  let title = `${doing}…`;
  if (settled.length > 0) {
    const total = settled.reduce((sum, trade) => sum + micros(trade.total_micros), 0n);
    title = `${done} ${amount(settled, isBid)} for ${roundMicros(total)} ${currency}`;
  } else if (undecided.length === 0 && !isOpen(order)) {
    title = `Nothing ${done.toLowerCase()}`;
  } else if (undecided.length === 0 && waits) {
    title = `The ${noun} is open`;
  }
  return { title, sentences, trades: settled };
}

/** How much trades are together. Those of an offer may follow each other in time, so that their GPUs do not add up. */
function amount(trades, isBid) {
  const sum = (value) => trades.reduce((all, trade) => all + value(trade), 0);
  return isBid ? plural(sum(({ gpus }) => gpus), "GPU")
    : `${gpuHours(sum(({ gpus, start_ms: start, end_ms: end }) => (gpus * (end - start)) / 1000))} GPU-hours`;
}
