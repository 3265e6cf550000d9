// Shows a quote: what a bid costs now, from whom, and what waiting would save.

import { h } from "../core/dom.js";
import { post } from "../core/api.js";
import { currency, now, state } from "../core/state.js";
import { depositNotes, depositProblems } from "../lib/deposits.js";
import { deliveryWarnings } from "../lib/leases.js";
import { centsText, decimalsOf, formatMicros, roundMicros } from "../lib/money.js";
import { recordText, statedText } from "../lib/profiles.js";
import { plural, shortID } from "../lib/text.js";
import { duration, span, utc } from "../lib/time.js";
import { atOnce } from "../lib/worth.js";
import { facts } from "./dialog.js";
import { toQuote } from "./draft.js";

/** Asks the node what a requested bid would cost now: its quote, with the bid's `time_in_force`. */
export async function fetchQuote(request) {
  const quote = { ...await post("quote", toQuote(request)), time_in_force: request.time_in_force };
  return request.time_in_force === "ioc" ? atOnce(quote) : quote;
}

/** A quote in one sentence. */
export function quoteSentence(quote) {
  if (quote.available === "none" || !quote.cheapest) {
    const isImmediate = quote.time_in_force === "ioc" || quote.time_in_force === "fok";
    return `Nothing can be bought on these terms now. The bid would ${isImmediate ? "be cancelled" : "stay open"}.`;
  }
  const { cheapest } = quote;
  const amount = `${centsText(cheapest.total_micros)} ${quote.currency}`;
  if (quote.available === "part") return `${cheapest.gpus} of ${quote.gpus} GPUs can be bought now, for ${amount}.`;
  return `${quote.gpus > 1 ? `All ${quote.gpus} GPUs` : "The GPU"} can be bought now, for ${amount}.`;
}

/** What waiting would save, or "". */
export function waitingSentence(quote) {
  if (!quote.waiting_saves_micros || !quote.waiting_ms) return "";
  const saved = `${roundMicros(quote.waiting_saves_micros)} ${quote.currency}`;
  return `Starting ${duration(quote.waiting_ms)} later saves ${saved}, so the bid takes the later hours.`;
}

/** What comes with the GPUs of a quote that has one piece, or "". */
export function machineSentence(quote) {
  const all = quote.cheapest?.pieces ?? [];
  return all.length === 1 ? `Machine: ${statedText(all[0].machine)}.` : "";
}

/** How many pieces of a quote are shown. */
const SHOWN_PIECES = 12;

/** What a piece gets, on which terms, and from whom. */
const pieceFacts = (piece) => facts([
  [`${plural(piece.gpus, "GPU")} from ${shortID(piece.provider)}`, `Machine: ${statedText(piece.machine)}`],
  ["", `Terms for new renters: ${statedText(piece.terms)}`],
  ["", `Record: ${recordText(piece.provider_record)}`],
]);

/** A note on each provider that has stated its credit. */
const creditNotes = (parts) => [...new Set(parts.filter(({ account }) => account?.credit)
  .map(({ account: { text } }) => [...text.credit, text.balance, text.conduct].join(" ")))];

/** A quote in full: the sentence, the totals and the pieces. */
export function quoteDetails(quote) {
  const { cheapest, soonest } = quote;
  if (!cheapest || quote.available === "none") return [h("p", { text: quoteSentence(quote) })];
  const isOther = soonest && soonest.total_micros !== cheapest.total_micros;
  return [
    h("p", { class: "lead", text: quoteSentence(quote) }),
    facts([
      ["Runs", span(cheapest.start_ms, cheapest.end_ms, now())],
      ["", utcSpan(cheapest)],
      isOther && ["Earliest option",
        `${centsText(soonest.total_micros)} ${quote.currency}, ${span(soonest.start_ms, soonest.end_ms, now())}`],
    ]),
    ...depositNotes(cheapest.pieces, quote.currency).map((text) => h("p", { text })),
    ...depositProblems(cheapest.pieces).map((text) => h("p", { class: "problem", text })),
    pieces(cheapest),
    ...cheapest.pieces.slice(0, SHOWN_PIECES).map(pieceFacts),
    ...creditNotes(cheapest.pieces).map((text) => h("p", { class: "note", text })),
    ...deliveryWarnings(cheapest.pieces).map((text) => h("p", { class: "doubts", text })),
  ];
}

const utcSpan = ({ start_ms: start, end_ms: end }) => h("small",
  { text: `${utc(start).slice(0, 16)} – ${utc(end).slice(0, 16)} UTC` });

function pieces(plan) {
  const price = (value) => formatMicros(value, decimalsOf(state.network?.price_tick_micros ?? 10_000));
  const rows = plan.pieces.slice(0, SHOWN_PIECES).map((piece) => h("tr", {},
    h("td", { class: "id", title: piece.provider, text: shortID(piece.provider) }),
    h("td", { class: "number", text: piece.gpus }),
    h("td", { text: span(piece.start_ms, piece.end_ms, now()),
      title: `${utc(piece.start_ms)} – ${utc(piece.end_ms)}` }),
    h("td", { class: "number", text: price(piece.price_micros) }),
    h("td", { class: "number", text: centsText(piece.total_micros) })));
  return h("div", { class: "scroll" },
    h("table", {},
      h("caption", { class: "unseen", text: "Pieces" }),
      h("thead", {}, h("tr", {}, ["Provider", "GPUs", "When", "Price", currency()].map((text, index) =>
        h("th", { scope: "col", class: [1, 3, 4].includes(index) ? "number" : "", text })))),
      h("tbody", {}, rows)),
    plan.pieces.length > rows.length
      ? h("p", { class: "note", text: `and ${plural(plan.pieces.length - rows.length, "more piece")}` }) : null);
}
