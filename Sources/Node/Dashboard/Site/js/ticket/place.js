// Placing an order: its terms and what it costs or earns, a second question where something looks like a mistake, and
// afterwards what has become of it.

import { h, setChildren, setText } from "../core/dom.js";
import { check, idempotencyKey, postWithKey } from "../core/api.js";
import { onFrame } from "../core/frames.js";
import { currency, now, rentalOf, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { centsText, decimalsOf, formatMicros, micros, total } from "../lib/money.js";
import { rentalText } from "../lib/leases.js";
import { outcomeOf } from "../lib/outcome.js";
import { inSlots } from "../lib/slots.js";
import { termsOf } from "../lib/terms.js";
import { shortID } from "../lib/text.js";
import { span } from "../lib/time.js";
import { earnings } from "../lib/worth.js";
import { copyLine } from "../panels/copy.js";
import { sshCommand } from "../rent/connection.js";
import { ask, explainQuestion, facts } from "./dialog.js";
import { fetchQuote, quoteDetails } from "./quote.js";

const price = (value) => `${formatMicros(value, decimalsOf(state.network.price_tick_micros))} ${currency()}`;

/** The bids that an offer of the selected class could meet. */
const bidsFor = (offer) => (state.book.gpuClass === offer.gpu_classes[0] ? state.book.sorted("bid") : []);

/** What an order costs or earns at most, as a sentence's end: "Costs at most" and "28.80 USD". */
export function worthOf(order) {
  const value = order.side === "bid" ? total(order.price_micros, order.gpus, order.duration_ms)
    : earnings(order, bidsFor(order)).most;
  return [order.side === "bid" ? "Costs at most" : "Earns at most", `${centsText(value)} ${currency()}`];
}

/** Asks whether to place `request`, and places it. Returns the order, or null. */
export async function confirmPlace(request) {
  // One key for each dialog, so that pressing the button again never places a second order.
  const key = idempotencyKey();
  const isBid = request.side === "bid";
  const order = inSlots(request, state.network.slot_ms, now());
  const outlook = h("div", { class: "outlook" });
  if (isBid) fillQuote(outlook, request);
  else setChildren(outlook, offerOutlook(order).map((text) => h("p", { text })));
  let stop = () => {};
  const placed = await ask({
    title: isBid ? "Place this bid?" : "Place this offer?", action: isBid ? "Place bid" : "Place offer",
    kind: request.side, doubts: () => check("check", request),
    body: [facts([[...worthOf(order), "strong"], ...termsOf(order, state.network, now())]), outlook],
    run: async () => {
      const answer = await postWithKey("orders", request, key);
      refresh("orders");
      refresh("book");
      return answer;
    },
    done: (answer, entitle) => {
      const element = h("div", { class: "dialog-body", "aria-live": "polite" });
      stop = onFrame(["orders", "trades", "rentals"], () => {
        entitle(showOutcome(element, state.orders.get(answer.id) ?? answer));
      });
      const all = answer.gpus_on_offer;
      const [view, name] = !isBid ? ["capacity", "Capacity"] : state.rentals ? ["leases", "Leases"]
        : ["receipts", "Receipts"];
      return [element, all && h("p", { text: `You now have ${all} GPUs of this class on offer for that time.` }),
        h("p", { class: "note" }, `${isBid ? "Bid" : "Offer"} ${shortID(answer.id)} is placed. You can find it under `,
          h("a", { href: "#/orders", text: "Orders" }), `, and what you ${isBid ? "buy" : "sell"} under `,
          h("a", { href: `#/${view}`, text: name }), ".")];
    },
  });
  stop();
  return placed;
}

const LISTED_TRADES = 12;

/** Shows what has become of an order, and returns that as a title. */
function showOutcome(element, order) {
  const { title, sentences, trades } = outcomeOf(order, state.trades.values(), currency(), now());
  const rentals = trades.slice(0, LISTED_TRADES).map(({ id }) => (order.side === "bid" ? rentalOf(id) : undefined));
  const key = [...sentences, ...trades.map(({ id }) => id), ...rentals.map((rental) => rental && rentalText(rental, now()))].join();
  if (element.key !== key) {
    element.key = key;
    setChildren(element, [
      ...sentences.map((text) => h("p", { class: "lead", text })),
      h("ul", {}, trades.slice(0, LISTED_TRADES).map((trade, index) => h("li", {},
        `${trade.gpus} × ${trade.gpu_class}, ${span(trade.start_ms, trade.end_ms, now())}, at `
          + price(trade.price_micros), machineOf(rentals[index])))),
    ]);
  }
  return title;
}

/** How to use what was bought, or how far it is from that. */
function machineOf(rental) {
  if (!rental) return null;
  return h("div", {}, rental.state === "ready" && state.sshCommand ? ["Connect: ", copyLine(sshCommand(rental))]
    : rentalText(rental, now()));
}

/** How an offer stands against the book. */
function offerOutlook(offer) {
  const bids = bidsFor(offer);
  const { asked, most } = earnings(offer, bids);
  const atOwnPrice = `Selling all of it at your price earns ${centsText(asked)} ${currency()}`;
  if (most > asked) return [`${atOwnPrice}. Existing bids pay more than you ask.`];
  const bid = state.book.best("bid");
  const best = state.book.best("offer");
  if (bid !== null && micros(bid) >= micros(offer.price_micros)) {
    return [`The best bid is ${price(bid)}, so the offer sells wherever the hours match.`];
  }
  if (best === null) return ["This would be the only offer in this class."];
  const difference = micros(offer.price_micros) - micros(best);
  if (difference < 0n) return [`This would be the cheapest offer. The next one asks ${price(best)}.`];
  return [difference === 0n ? `An earlier offer also asks ${price(best)}, so it sells first.`
    : `The best offer is ${price(best)}, so that offer sells first.`];
}

/** Shows what a requested bid would cost now. */
export async function fillQuote(element, request) {
  setChildren(element, h("p", { class: "note", text: "Getting the price…" }));
  try {
    setChildren(element, quoteDetails(await fetchQuote(request)));
  } catch (error) {
    setChildren(element, h("p", { class: "problem", text: explainQuestion(error) }));
  }
}
