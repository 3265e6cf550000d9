// The dialog behind Rent and Extend. It keeps a quote up to date while the renter chooses, and buys what it shows.

import { h } from "../core/dom.js";
import { currency, now } from "../core/state.js";
import { earlyEndText } from "../lib/accounts.js";
import { coverProblem } from "../lib/cover.js";
import { depositNotes, depositProblems } from "../lib/deposits.js";
import { deliveryWarnings } from "../lib/leases.js";
import { centsText, hourlyText, micros } from "../lib/money.js";
import { machineText } from "../lib/profiles.js";
import { DAY, HOUR, MINUTE, duration, span } from "../lib/time.js";
import { button } from "../panels/ui.js";
import { UNITS } from "../ticket/controls.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { parseLength } from "../ticket/draft.js";
import { field, number, select } from "../ticket/fields.js";
import { pay } from "../ticket/pay.js";
import { section } from "../wallet/section.js";
import { Purchase, quoteLease } from "./purchase.js";

const TYPING_PAUSE_MS = 150;
const REQUOTE_MS = 5000;

/**
 * @param {string} label
 * @param {number} initialMs
 * @returns {{element: HTMLElement, read: function(): number}} `read` returns milliseconds, or throws.
 */
export function durationField(label, initialMs) {
  const unitMs = [DAY, HOUR].find((length) => initialMs % length === 0) ?? MINUTE;
  const amount = number({ value: Math.max(1, Math.floor(initialMs / unitMs)) });
  const unit = select(UNITS, { "aria-label": "Unit" });
  unit.value = unitMs;
  const element = field(label, amount);
  element.insertBefore(h("div", { class: "joined" }, amount, unit), element.lastChild);
  const read = () => {
    const lengthMs = parseLength(amount.value, Number(unit.value));
    if (lengthMs === null) throw new Error("Enter a duration, such as 2 or 1.5.");
    return lengthMs;
  };
  return { element, read };
}

/**
 * @param {{piece?: object, warnings?: string[], problem?: string}} quote
 * @returns {Array<?HTMLElement>}
 */
function summaryOf({ piece, warnings, problem }) {
  if (problem) return [h("p", { class: "problem", text: problem })];
  if (!piece) return [h("p", { class: "note", text: "Getting the price…" })];
  const cover = coverProblem(piece);
  const hourly = micros(piece.price_micros) * BigInt(piece.gpus);
  const notes = [...depositNotes([piece], currency()), earlyEndText(piece.account?.credit?.early_end)];
  const allWarnings = [...deliveryWarnings([piece]), ...warnings, ...depositProblems([piece]), cover?.text];
  return [
    facts([
      piece.machine && ["Machine", machineText(piece.machine)],
      ["Runs", `${span(piece.start_ms, piece.end_ms, now())} (${duration(piece.end_ms - piece.start_ms)})`],
      ["Price", `${hourlyText(hourly)} ${currency()} per hour`],
      ["Total", `${centsText(piece.total_micros)} ${currency()}`, "total"],
    ]),
    ...notes.filter(Boolean).map((text) => h("p", { class: "note", text })),
    ...allWarnings.filter(Boolean).map((text) => h("p", { class: "warning", text })),
    cover?.missingMicros > 0n
      ? h("div", {}, button("Pay in advance", null, () => pay(piece.account, cover.missingMicros))) : null,
  ];
}

/**
 * @template T
 * @param {object} options
 * @param {string} options.title
 * @param {string} options.action The text of the button that buys.
 * @param {HTMLElement[]} options.fields
 * @param {function(): object} options.question Reads the fields as a request for a quote, or throws.
 * @param {string} options.unavailable What to say when the provider cannot deliver that.
 * @param {function(object): string[]} [options.warnings] More warnings about a quoted piece.
 * @param {string} [options.extendedID] The lease to extend.
 * @param {function(function(): Promise<object>): Promise<T>} options.run Gets a function that buys the lease.
 * @returns {Promise<?T>} Null if the renter cancels.
 */
export async function checkout({ title, action, fields, question, unavailable, warnings = () => [], extendedID, run }) {
  const purchase = new Purchase();
  const summary = section({ class: "outlook summary", "aria-live": "polite" }, summaryOf);
  const form = h("div", { class: "stack" }, fields);
  let dialog = null;
  let timer = 0;
  /** Counts the requests for quotes, so that the answer to an older one is ignored. */
  let turn = 0;
  let quoted = null;

  const requoteAfter = (pauseMs) => {
    clearTimeout(timer);
    turn += 1;
    timer = setTimeout(requote, pauseMs);
  };
  async function requote() {
    const ownTurn = turn;
    let result;
    try {
      const request = question();
      const piece = await quoteLease(request);
      result = piece ? { request, piece, warnings: warnings(piece) } : { problem: unavailable };
    } catch (error) {
      result = { problem: explainQuestion(error) };
    }
    if (ownTurn !== turn) return;
    quoted = result;
    summary.show(result);
    dialog.enable(Boolean(result.piece) && !coverProblem(result.piece)?.blocksPurchase);
    requoteAfter(REQUOTE_MS);
  }
  const stopQuoting = () => {
    clearTimeout(timer);
    turn += 1;
  };

  form.addEventListener("input", () => {
    dialog.enable(false);
    requoteAfter(TYPING_PAUSE_MS);
  });
  form.opened = (opened) => {
    dialog = opened;
    dialog.enable(false);
    summary.show({});
    requoteAfter(0);
  };
  const outcome = await ask({
    title, action, body: [form, summary], startsOnBack: true,
    run: async () => {
      stopQuoting();
      form.inert = true;
      try {
        return await run(() => purchase.buy(quoted.request, quoted.piece, extendedID));
      } catch (error) {
        // An undecided bid is repeated as it is, so its terms stay on the screen.
        form.inert = purchase.isUndecided;
        if (!purchase.isUndecided) requoteAfter(0);
        throw error;
      }
    },
  });
  stopQuoting();
  return outcome;
}
