// The order ticket: the terms of an order, what it costs or earns, and a button that asks before placing it.

import { h, setAttribute, setText } from "../core/dom.js";
import { onFrame } from "../core/frames.js";
import { currency, now, state } from "../core/state.js";
import { depositSummary } from "../lib/deposits.js";
import { formatMicros } from "../lib/money.js";
import { inSlots } from "../lib/slots.js";
import { MINUTE, duration, zone } from "../lib/time.js";
import { UNITS, makeControls } from "./controls.js";
import { explainQuestion } from "./dialog.js";
import { blank, toRequest } from "./draft.js";
import { segments, setTime, timeOf } from "./fields.js";
import { confirmPlace, worthOf } from "./place.js";
import { fetchQuote, machineSentence, quoteSentence, waitingSentence } from "./quote.js";
import { requirementFields } from "./requirements.js";

/** The pause in typing after which the node is asked for the cost. */
const REST_MS = 250;

/** The ticket. The page has only one, and every view can fill it in. */
class Ticket {
  constructor() {
    Object.assign(this, makeControls());
    this.requirements = requirementFields();
    this.side = "bid";
    /** The number of the last request; answers to older ones are ignored. */
    this.question = 0;
    this.timer = 0;
    /** The class whose price is typed. */
    this.gpuClass = null;
    this.choice = segments("Buy or sell", [["bid", "Buy"], ["offer", "Sell"]], this.side, (side) => this.setSide(side));
    this.outlook = h("p", { class: "outlook", "aria-live": "polite" });
    this.waiting = h("p", { class: "note" });
    this.submit = h("button", { type: "submit", class: "primary" });
    this.title = h("h2", { id: "ticket-title" });
    const form = this.layOut();
    this.element = h("section", { class: "panel ticket", "aria-labelledby": "ticket-title" },
      h("header", {}, this.title), form);
    form.addEventListener("input", () => this.look());
    form.addEventListener("change", () => this.look());
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.review();
    });
    onFrame(["network", "class", "minute"], () => {
      // What one class costs says nothing about another.
      if (this.gpuClass !== null && this.gpuClass !== state.gpuClass) this.inputs.price.value = "";
      this.gpuClass = state.gpuClass;
      this.requirements.show(state.requirements);
      setText(this.title, `Trade ${state.gpuClass ?? ""}`);
      this.label("start", `From (${zone(now())})`);
      this.label("end", `Finish by (${zone(now())})`);
      this.setSide(this.side);
    });
  }

  layOut() {
    const { rows, checks } = this;
    const basics = [rows.gpus, rows.price, rows.length, rows.start, rows.end];
    const more = Object.values(rows).filter((row) => !basics.includes(row));
    return h("form", { class: "ticket-form", novalidate: true, "aria-labelledby": "ticket-title" },
      this.choice,
      h("div", { class: "form-grid" }, basics),
      h("div", { class: "checks" }, checks.split, checks.allOrNone),
      h("details", { class: "more" }, h("summary", { text: "More options" }),
        h("div", { class: "form-grid" }, more), this.requirements.element,
        h("div", { class: "checks" }, checks.measuredOnly, checks.postOnly)),
      h("div", { class: "ticket-outlook" }, this.outlook, this.waiting), this.submit);
  }

  label(name, text) {
    setText(this.rows[name].querySelector("label"), text);
  }

  /** The fields as a request: `{request, errors}`. */
  read() {
    const { inputs, checks } = this;
    const draft = { ...blank, side: this.side, gpuClass: state.gpuClass ?? "", atLeast: this.requirements.read() };
    for (const [name, input] of Object.entries(inputs)) draft[name] = input.value;
    draft.unit = Number(inputs.unit.value);
    for (const name of ["start", "end", "expiry"]) draft[name] = timeOf(inputs[name]);
    draft.accepts = inputs.accepts.value.split(/[\s,]+/).filter(Boolean);
    for (const [name, box] of Object.entries(checks)) draft[name] = box.firstChild.checked;
    // A start that has passed since it was typed means now.
    if (draft.start !== null && draft.start <= now()) draft.start = null;
    return toRequest(draft, state.network, now());
  }

  /** Shows what the order would cost or earn. */
  look() {
    if (!state.network) return;
    const { request, errors } = this.read();
    for (const row of Object.values(this.rows)) if (row.dataset.error) row.error("");
    setAttribute(this.rows.expiry, "hidden", this.inputs.timeInForce.value !== "gtt");
    this.rows.length.hint(errors.length ? "" : this.rounding(request));
    clearTimeout(this.timer);
    this.question += 1;
    const isWhole = Object.keys(errors).length === 0;
    const most = isWhole ? `${worthOf(inSlots(request, state.network.slot_ms, now())).join(" ")}.` : "";
    if (this.side === "bid" && !(errors.gpus || errors.length || errors.end)) {
      this.timer = setTimeout(() => this.ask(request, most), REST_MS);
      return;
    }
    setText(this.outlook, most);
    setText(this.waiting, "");
  }

  /** What becomes of a length that is not of whole slots, or "". */
  rounding({ duration_ms: length }) {
    const slot = state.network.slot_ms;
    if (length % slot === 0) return "";
    return `Rounded up to ${duration(Math.ceil(length / slot) * slot)}, because time is sold in slots of ${duration(slot)}.`;
  }

  /** Asks the node what a bid costs now; `most` says what it can cost at its limit. */
  async ask(request, most) {
    const own = this.question;
    let [outlook, waiting] = ["", ""];
    try {
      const quote = await fetchQuote(request);
      const deposit = depositSummary(quote.cheapest?.pieces ?? [], quote.currency);
      outlook = quoteSentence(quote);
      waiting = [deposit, machineSentence(quote), waitingSentence(quote), most].filter(Boolean).join(" ");
    } catch (error) {
      waiting = explainQuestion(error);
    }
    if (own !== this.question) return;
    setText(this.outlook, outlook);
    setText(this.waiting, waiting);
  }

  setSide(side) {
    const isBid = side === "bid";
    const { rows, checks } = this;
    this.side = side;
    this.choice.choose(side);
    setAttribute(this.element, "data-side", side);
    setText(this.submit, isBid ? "Review bid…" : "Review offer…");
    this.label("length", isBid ? "Run for" : "Offer for");
    this.label("price", `${isBid ? "Limit" : "Price"}, ${currency()}/GPU-h`);
    this.label("watts", isBid ? "Maximum watts per GPU" : "Watts per GPU");
    this.label("carbon", isBid ? "Maximum grams of CO2 per kWh" : "Grams of CO2 per kWh");
    const figures = [this.requirements.element, checks.measuredOnly];
    for (const row of [rows.end, rows.accepts, rows.vramGiB, ...figures, rows.trades, rows.failures, checks.split]) {
      setAttribute(row, "hidden", !isBid);
    }
    setAttribute(rows.minimumLength, "hidden", isBid);
    this.look();
  }

  /** Shows the errors, or asks whether to place the order. */
  async review() {
    if (!state.network) return;
    const { request, errors } = this.read();
    for (const [name, row] of Object.entries(this.rows)) row.error(errors[name] ?? "");
    const [first] = Object.keys(errors);
    if (first === undefined) {
      if (await confirmPlace(request)) this.look();
      return;
    }
    const details = this.rows[first].closest("details");
    if (details) details.open = true;
    this.inputs[first].focus();
  }

  /** Fills in fields: `side`, `gpus`, `price` in micro-units, `length` in milliseconds, `start`, `end`, `split`. */
  fill({ side = this.side, gpus, price, length, start, end, split }) {
    const { inputs, checks } = this;
    if (gpus !== undefined) inputs.gpus.value = gpus;
    if (price !== undefined) inputs.price.value = formatMicros(price).replaceAll(",", "");
    if (length !== undefined) {
      const unit = UNITS.find(([candidate]) => length % candidate === 0)?.[0] ?? MINUTE;
      inputs.unit.value = unit;
      // Rounded down, so that it still fits into the window.
      inputs.length.value = Math.floor((length / unit) * 100) / 100;
    }
    if (split !== undefined) checks.split.firstChild.checked = split;
    if (start !== undefined) setTime(inputs.start, start);
    if (end !== undefined) setTime(inputs.end, end);
    this.setSide(side);
  }

  /** Focuses the first field, once the ticket's view is shown. */
  focusFirst(attempts = 100) {
    if (this.element.offsetParent === null && attempts > 0) {
      requestAnimationFrame(() => this.focusFirst(attempts - 1));
      return;
    }
    this.element.scrollIntoView({ block: "nearest" });
    this.inputs.gpus.focus();
  }
}

/** The ticket of the page. */
export const ticket = new Ticket();
