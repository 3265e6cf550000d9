// The dialog behind Rent, Resume and Extend. It keeps the node's plan up to date while the renter chooses, and buys it.

import { post } from "../core/api.js";
import { h } from "../core/dom.js";
import { currency, now } from "../core/state.js";
import { centsText, hourlyText } from "../lib/money.js";
import { providerText, statedText } from "../lib/profiles.js";
import { sentence } from "../lib/text.js";
import { DAY, HOUR, MINUTE, duration, moment, span } from "../lib/time.js";
import { button } from "../panels/ui.js";
import { UNITS } from "../ticket/controls.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { parseLength } from "../ticket/draft.js";
import { field, number, select } from "../ticket/fields.js";
import { pay } from "../ticket/pay.js";
import { section } from "../wallet/section.js";
import { gpusText } from "./names.js";
import { Purchase } from "./purchase.js";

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
 * @param {object} [plan]
 * @returns {?HTMLElement} Null unless a payment in advance would help.
 */
function payButton(plan) {
  if (!plan?.missing_micros) return null;
  return h("div", {}, button("Pay in advance", null, () => pay(plan.quote.account, plan.missing_micros)));
}

/**
 * @param {string} text One of the node's warnings.
 * @returns {string} Without the terminal's command for paying, because the dialog has a button for that.
 */
const withoutPayCommand = (text) => text.replace(/ To pay: pay \S+ \S+/, "");

/**
 * @param {{plan?: object, skipped?: object, warnings?: string[], problem?: string}} planned
 * @returns {Array<?HTMLElement>}
 */
function summaryOf({ plan, skipped, warnings, problem }) {
  if (problem) return [h("p", { class: "problem", text: withoutPayCommand(problem) }), payButton(skipped)];
  if (!plan) return [h("p", { class: "note", text: "Getting the price…" })];
  const { terms, quote } = plan;
  const endMs = terms.start_ms + terms.duration_ms;
  const runs = terms.is_open_ended ? `Until you stop it, or ${moment(endMs, now())} at the latest` : span(terms.start_ms, endMs, now());
  return [
    facts([
      ["GPUs", `${gpusText(terms.gpus, terms.gpu_class)} from ${providerText(terms.provider, quote.provider_name)}`],
      quote.machine && ["Machine", statedText(quote.machine)],
      ["Runs", `${runs} (${duration(terms.duration_ms)})`],
      ["Price", `${hourlyText(plan.hourly_micros)} ${currency()} per hour`],
      [terms.is_open_ended ? "At most" : "Total", `${centsText(terms.total_micros)} ${currency()}`, "total"],
    ]),
    ...plan.notes.map((text) => h("p", { class: "note", text })),
    ...[...plan.warnings, ...warnings].map((text) => h("p", { class: "warning", text: sentence(withoutPayCommand(text)) })),
    payButton(plan),
  ];
}

/**
 * @param {object} options
 * @param {string} options.title
 * @param {string} options.action The text of the button that buys.
 * @param {HTMLElement[]} options.fields
 * @param {function(): object} options.question Reads the fields as the body of `POST /v1/purchases/plan`, or throws.
 * @param {function(object): string[]} [options.warnings] More warnings about a plan's terms.
 * @returns {Promise<?object>} The lease; null if the renter cancels.
 */
export async function checkout({ title, action, fields, question, warnings = () => [] }) {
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
      const { plans: [plan], skipped, reason } = await post("purchases/plan", request);
      result = plan ? { request, plan, warnings: warnings(plan.terms) } : { problem: sentence(reason), skipped: skipped[0] };
    } catch (error) {
      result = { problem: explainQuestion(error) };
    }
    if (ownTurn !== turn) return;
    quoted = result;
    summary.show(result);
    dialog.enable(Boolean(result.plan));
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
        return await purchase.buy(quoted.request, quoted.plan.terms);
      } catch (error) {
        // An undecided purchase is repeated as it is, so its terms stay on the screen.
        form.inert = purchase.isUndecided;
        if (!purchase.isUndecided) requoteAfter(0);
        throw error;
      }
    },
  });
  stopQuoting();
  return outcome;
}
