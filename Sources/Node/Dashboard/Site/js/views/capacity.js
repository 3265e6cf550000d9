// The calendar: how much of each class this node has sold and still offers, by delivery time.

import { h, keyedRows, setAttribute, setChildren, setProperty, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { currency, now, state } from "../core/state.js";
import { fetchWhole, showCalendar } from "../core/sync.js";
import { bar } from "../charts/gantt.js";
import { micros, roundMicros } from "../lib/money.js";
import { horizons } from "../lib/periods.js";
import { timeTicks } from "../lib/scales.js";
import { gpuHours, plural, shortID } from "../lib/text.js";
import { MINUTE, clock, day, isSameDay, span, utcClock, zone } from "../lib/time.js";
import { emptyLine, onView, panel } from "../panels/ui.js";
import { segments } from "../ticket/fields.js";

export function capacityView() {
  let opened = null;
  const choice = segments("Time range", horizons.map(({ name }) => [name, name]), state.calendarHorizon.name,
    (chosen) => showCalendar(horizons.find(({ name }) => name === chosen)));
  const legend = h("ul", { class: "legend" },
    [["sold", "sold"], ["vacant", "free"]].map(([kind, text]) => h("li", { class: kind, text })));
  const axis = h("div", { class: "gantt-axis", "aria-hidden": "true" });
  // How many labels fit depends on the width.
  new ResizeObserver(() => mark("calendar")).observe(axis);
  const list = h("div", { class: "gantt-rows", role: "list" });
  const empty = emptyLine("calendar", "You have nothing sold or on offer in this period.");
  const total = h("p", { class: "gantt-total" });
  const element = panel("Capacity calendar", { className: "gantt", tools: [legend, choice] }, total,
    h("div", { class: "gantt-head" }, h("span", { class: "gantt-label" }, h("b", { text: "Class" })), axis), list, empty);

  const rows = keyedRows(list, (calendar) => calendar.gpu_class, ({ gpu_class: gpuClass }) => {
    const about = h("span", { class: "note" });
    const picture = bar();
    const detail = h("div", { class: "gantt-detail", hidden: true });
    const button = h("button", {
      type: "button", class: "gantt-row", "aria-expanded": "false", onclick: () => {
        opened = opened === gpuClass ? null : gpuClass;
        fetchWhole("trades");
        mark("calendar");
      },
    }, h("span", { class: "gantt-label" }, h("b", { text: gpuClass }), about), picture);
    const line = h("div", { role: "listitem" }, button, detail);
    line.update = (calendar) => {
      const { sold, free } = sums(calendar.rows);
      setText(about, `${Math.round((sold / (sold + free)) * 100)}% sold`);
      picture.update(calendar.rows);
      setAttribute(button, "aria-expanded", String(opened === gpuClass));
      setAttribute(button, "aria-label", `${gpuClass}: ${totalText(calendar.rows)}`);
      setAttribute(detail, "hidden", opened !== gpuClass);
      if (opened === gpuClass) setChildren(detail, leases(gpuClass));
    };
    return line;
  });

  onView("capacity", ["calendar", "trades"], () => {
    const calendars = state.calendars.filter((calendar) =>
      calendar.rows.some((row) => row.sold_gpu_seconds + row.free_gpu_seconds > 0));
    rows(calendars);
    empty.update(calendars.length === 0);
    setText(total, calendars.length > 0 ? totalText(calendars.flatMap((calendar) => calendar.rows)) : "");
    if (calendars.length > 0) drawAxis(axis, calendars[0].rows[0].start_ms, calendars[0].rows.at(-1).end_ms);
  });
  return h("div", { class: "stack" }, element);
}

/** @typedef {import("../charts/gantt.js").CalendarRow} CalendarRow */

/**
 * @param {CalendarRow[]} rows
 * @returns {{sold: number, free: number, booked: bigint}} GPU-seconds, and micro-units.
 */
const sums = (rows) => rows.reduce((sum, row) => ({
  sold: sum.sold + row.sold_gpu_seconds,
  free: sum.free + row.free_gpu_seconds,
  booked: sum.booked + micros(row.booked_micros),
}), { sold: 0, free: 0, booked: 0n });

/**
 * @param {CalendarRow[]} rows
 * @returns {string}
 */
function totalText(rows) {
  const { sold, free, booked } = sums(rows);
  return `${gpuHours(sold)} GPU-hours sold for ${roundMicros(booked)} ${currency()}, ${gpuHours(free)} free.`;
}

function drawAxis(axis, start, end) {
  const offset = -new Date(start).getTimezoneOffset() * MINUTE;
  const times = timeTicks(start, end, Math.max(3, axis.clientWidth / 76), offset);
  const marks = times.map((time, index) => {
    const isNewDay = index === 0 || !isSameDay(time, times[index - 1]);
    const tick = h("span", { class: "tick" }, h("span", { text: clock(time) }),
      h("small", { text: isNewDay ? day(time).slice(4) : offset === 0 ? "" : `${utcClock(time)} UTC` }));
    setProperty(tick, "--at", ((time - start) / (end - start)).toFixed(4));
    return tick;
  });
  setChildren(axis, marks);
  setAttribute(axis, "title", zone(start));
}

function leases(gpuClass) {
  const sales = [...state.trades.values()].filter((trade) =>
    trade.role === "provider" && trade.gpu_class === gpuClass && trade.state === "settled" && trade.end_ms > now());
  if (sales.length === 0) return h("p", { class: "note", text: "Nothing is sold yet." });
  return h("ul", { class: "leases" }, sales.sort((a, b) => a.start_ms - b.start_ms).map((trade) => h("li", { class: "sold" },
    h("b", { text: plural(trade.gpus, "GPU") }), ` ${span(trade.start_ms, trade.end_ms, now())}, to ${trade.buyer_name ?? ""} `,
    h("span", { class: "id", title: trade.buyer, text: shortID(trade.buyer) }))));
}
