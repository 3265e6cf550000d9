// What orders cost or earn, by the rules of matching: the order that came first names the price. So a bid never pays more
// than its limit, while an offer gets more than it asks from bids that are already in the book.

import { micros, total } from "./money.js";

const HOUR_MS = 3_600_000n;

/**
 * The most that an offer can earn, `{asked, most}` in micro-units: at its own price, and with what the bids in the book
 * pay for the same time.
 *
 * The best bids are counted as if their GPUs always fitted into what is left of the offer, so it may earn less.
 *
 * @param offer an order as the API answers with it, or a request after `inSlots`.
 * @param bids open bids for its class, in price-time priority.
 */
export function earnings(offer, bids) {
  const asked = total(offer.price_micros, offer.gpus, offer.end_ms - offer.start_ms);
  if (offer.post_only) return { asked, most: asked };
  const ask = micros(offer.price_micros);
  let left = BigInt(offer.gpus) * BigInt(offer.end_ms - offer.start_ms);
  let paid = 0n;
  for (const bid of bids) {
    const limit = micros(bid.price_micros);
    if (limit < ask || left === 0n) break;
    if (!couldMeet(offer, bid)) continue;
    const wanted = BigInt(Math.min(bid.gpus_left, offer.gpus)) * BigInt(bid.duration_ms);
    const taken = wanted < left ? wanted : left;
    left -= taken;
    paid += limit * taken;
  }
  // An immediate order sells to these bids only; any other waits and sells the rest at its own price.
  const isImmediate = offer.time_in_force === "ioc" || offer.time_in_force === "fok";
  const sum = paid + (isImmediate ? 0n : ask * left);
  return { asked, most: (sum + HOUR_MS - 1n) / HOUR_MS };
}

/** Whether a bid can take from an offer that is still whole, as far as time and GPUs go. */
function couldMeet(offer, bid) {
  if (bid.own || bid.stale || bid.minimum_gpus > offer.gpus) return false;
  const isWhole = offer.all_or_none || offer.time_in_force === "fok";
  const gpus = isWhole ? offer.gpus : offer.minimum_gpus ?? 1;
  const length = isWhole ? offer.end_ms - offer.start_ms : offer.minimum_ms ?? 0;
  if (bid.gpus_left < gpus || bid.duration_ms < length) return false;
  return Math.min(offer.end_ms, bid.end_ms) - Math.max(offer.start_ms, bid.start_ms) >= bid.duration_ms;
}

/**
 * What an `ioc` bid gets of a quote's plan. It takes of each offer once and is then cancelled, while a bid that waits may
 * take of the same offer again, for later hours.
 */
export function atOnce(quote) {
  const offers = new Set();
  const pieces = (quote.cheapest?.pieces ?? []).filter(({ offer }) => !offers.has(offer) && offers.add(offer));
  if (pieces.length === (quote.cheapest?.pieces.length ?? 0)) return quote;
  const plan = {
    gpus: pieces.reduce((sum, piece) => sum + piece.gpus, 0),
    total_micros: pieces.reduce((sum, piece) => sum + micros(piece.total_micros), 0n),
    start_ms: Math.min(...pieces.map((piece) => piece.start_ms)), end_ms: Math.max(...pieces.map((piece) => piece.end_ms)),
    pieces,
  };
  return { ...quote, available: "part", cheapest: plan, soonest: plan, waiting_saves_micros: 0 };
}

/** The value of what is left of an open order, at its price. */
export function remainder(order) {
  if (order.side === "bid") return total(order.price_micros, order.gpus_left, order.duration_ms);
  return total(order.price_micros, 1, (order.gpu_seconds_left ?? 0) * 1000);
}
