// The next week of each GPU of a class. Pointer and arrow keys choose a time, and a line tells why it has its price.

import { h, setAttribute, setChildren, setProperty, setText } from "../core/dom.js";
import { currency, now } from "../core/state.js";
import { formatMicros } from "../lib/money.js";
import { day, span } from "../lib/time.js";

/** What a GPU can do in an hour. */
export const USES = { sold: "sold", sale: "on sale", both: "on sale, idle work", idle: "idle work", off: "off" };

function useOf(gpu, { sold, on_sale: onSale, idle }) {
  if (gpu < sold) return "sold";
  if (gpu < sold + onSale) return gpu < sold + idle ? "both" : "sale";
  return gpu < sold + idle ? "idle" : "off";
}

const describe = (hours) => `${span(hours.start_ms, hours.end_ms, now())}: ${hours.sold} sold, ${hours.on_sale} on sale`
  + (hours.price_micros ? ` at ${formatMicros(hours.price_micros)} ${currency()}` : "") + ` (${hours.why}).`
  + (hours.cost_micros === undefined ? "" : ` Power costs ${formatMicros(hours.cost_micros)} per GPU-hour.`);

/** A part of a row, as wide as its time is long. */
function part(start, end, attributes) {
  const element = h("span", attributes);
  setProperty(element, "--length", (end - start) / 1000);
  return element;
}

function days(start, end) {
  const parts = [];
  for (let time = start; time < end;) {
    const next = Math.min(end, new Date(time).setHours(24, 0, 0, 0));
    parts.push(part(time, next, {}));
    parts.at(-1).append(h("small", { text: day(time).slice(0, 3) }));
    time = next;
  }
  return parts;
}

export function weekChart({ gpu_class: name }) {
  let [week, chosen] = [null, 0];
  const [present, why] = [h("span", { class: "note" }), h("p", { class: "note" })];
  const rows = h("div", { class: "week", tabindex: 0, role: "slider", "aria-label": `Hours of ${name}`, "aria-valuemin": 0 });
  const choose = (index) => {
    chosen = Math.max(0, Math.min(index, week.hours.length - 1));
    setText(why, describe(week.hours[chosen]));
    setAttribute(rows, "aria-valuenow", chosen);
    setAttribute(rows, "aria-valuemax", week.hours.length - 1);
    setAttribute(rows, "aria-valuetext", why.textContent);
    for (const cell of rows.querySelectorAll("[data-use]")) setAttribute(cell, "data-chosen", cell.dataset.index === `${chosen}`);
  };
  rows.addEventListener("keydown", ({ key }) => choose(chosen + ({ ArrowLeft: -1, ArrowRight: 1 }[key] ?? 0)));
  rows.addEventListener("pointerover", ({ target }) => choose(Number(target.dataset.index ?? chosen)));
  const element = h("div", { class: "week-class" }, h("p", {}, h("b", { text: name }), " ", present), rows, why);
  element.update = (item) => {
    week = item;
    const { hours, devices } = week;
    const count = (use) => devices.filter((gpu) => gpu.use === use).length;
    const watts = devices.reduce((sum, gpu) => sum + (gpu.watts ?? 0), 0);
    setText(present, devices.length === 0 ? ""
      : `now: ${count("lease")} rented, ${count("idle")} on idle work, ${count("off")} unused${watts ? `, ${watts} W` : ""}`);
    // GPUs between two of these numbers have the same week.
    const bounds = [...new Set([0, week.gpus, ...hours.flatMap((one) => [one.sold, one.sold + one.on_sale, one.sold + one.idle])])]
      .sort((a, b) => a - b);
    setChildren(rows, h("span"), h("div", { class: "days" }, days(hours[0].start_ms, hours.at(-1).end_ms)),
      bounds.slice(0, -1).map((first, row) => [
        h("small", { text: `${first + 1}${bounds[row + 1] > first + 1 ? `–${bounds[row + 1]}` : ""} of ${week.gpus}` }),
        h("div", {}, hours.map((one, index) => part(one.start_ms, one.end_ms, { "data-use": useOf(first, one), "data-index": index }))),
      ]));
    choose(chosen);
  };
  return element;
}
