// The forward curve of a class: price by delivery time, with the chosen window.

import { mark } from "../core/frames.js";
import { currency, now, state } from "../core/state.js";
import { decimalsOf, roundMicros } from "../lib/money.js";
import { boxes, steps } from "../lib/paths.js";
import { edgesOf } from "../lib/periods.js";
import { extent, linear, ticks, timeTicks } from "../lib/scales.js";
import { plural } from "../lib/text.js";
import { MINUTE, clock, day, isSameDay, span, utcClock, zone } from "../lib/time.js";
import { Plot } from "./plot.js";

/** The window that the person has chosen. The topic is `forward`. */
export const choice = { start: null, end: null };

/** Changes the window. */
export function choose(change) {
  Object.assign(choice, change);
  mark("forward");
}

/** The node's curve, with prices as numbers to draw. `average` is null unless the GPUs are free for the whole row. */
export function currentCurve() {
  const amount = (value) => (value === undefined ? null : Number(value));
  return state.curve.map((row) => ({
    start: row.start_ms, end: row.end_ms, free: row.free_gpus, wanted: row.wanted_gpus,
    ask: amount(row.best_offer_micros), bid: amount(row.best_bid_micros),
    average: row.free_gpus >= state.curveQuery.gpus ? amount(row.price_micros) : null,
  }));
}

export function forwardChart() {
  const decimals = () => decimalsOf(state.network?.price_tick_micros ?? 10_000);
  const price = (value) => roundMicros(Math.round(value), decimals());
  const names = ["grid", "free", "band", "area bid", "line average", "line ask", "line bid"];
  let timeAt = () => 0;
  const plot = new Plot({
    className: "forward", label: "Price by delivery time", topics: ["curve", "network", "forward"],
    margin: { left: 52, top: 18, bottom: 34 },
    draw(self) {
      const curve = currentCurve();
      const { left, right, top, bottom } = self.area;
      const [start, end] = [curve[0]?.start ?? now(), curve.at(-1)?.end ?? now() + state.curveQuery.horizon.spanMs];
      const scaleX = linear(start, end, left, right);
      timeAt = (x) => start + ((x - left) / (right - left)) * (end - start);
      const offset = -new Date(start).getTimezoneOffset() * MINUTE;
      self.axisX(timeTicks(start, end, (right - left) / 52, offset).map((time, index, all) => ({
        x: scaleX(time), text: index > 0 && !isSameDay(time, all[index - 1]) ? day(time).slice(4) : clock(time),
        below: offset === 0 ? "" : utcClock(time),
      })), 44);
      self.texts("axis-zone", offset === 0
        ? [{ x: 4, y: bottom + 15, text: "UTC" }]
        : [{ x: 4, y: bottom + 15, text: zone(start) }, { x: 4, y: bottom + 28, text: "UTC" }]);
      const band = choice.start !== null && choice.end > start && choice.start < end
        ? { x: Math.max(left, scaleX(choice.start)), end: Math.min(right, scaleX(choice.end)) } : null;
      const known = curve.flatMap((row) => [row.ask, row.bid, row.average].filter((value) => value !== null));
      const range = extent(known, 0.15);
      if (!range) {
        for (const name of names) self.path(name, "");
        self.texts("axis-y", []);
        return { empty: state.loaded.has("curve") ? "No offers or bids in this period." : "Loading…" };
      }
      const scaleY = linear(range[0], range[1], bottom - 30, top);
      self.axisY(ticks(range[0], range[1], 4), scaleY, price);
      const most = Math.max(1, ...curve.map((row) => row.free));
      const scaleFree = linear(0, most, bottom, bottom - 22);
      self.path("free", boxes(curve.filter((row) => row.free > 0).map((row) => ({
        x: scaleX(row.start) + 0.5, y: scaleFree(row.free),
          width: Math.max(0.5, scaleX(row.end) - scaleX(row.start) - 1),
        height: bottom - scaleFree(row.free),
      }))));
      self.path("band", band ? boxes([{ x: band.x, y: top, width: band.end - band.x, height: bottom - top }]) : "");
      const stairs = (field) => curve.map((row) => ({
        x0: scaleX(row.start), x1: scaleX(row.end), y: row[field] === null ? null : scaleY(row[field]),
      }));
      self.path("line average", steps(stairs("average")));
      self.path("line ask", steps(stairs("ask")));
      self.path("line bid", steps(stairs("bid")));
      const asks = curve.flatMap((row) => (row.ask === null ? [] : [row.ask]));
      return {
        points: curve.map((row) => ({ ...row, x: scaleX((row.start + row.end) / 2) })),
        summary: asks.length > 0
          ? `asks from ${price(Math.min(...asks))} to ${price(Math.max(...asks))} ${currency()}` : "",
      };
    },
    describe: (row) => [
      span(row.start, row.end, now()), row.ask === null ? "nothing free" : `offer ${price(row.ask)}`,
      row.average === null ? (row.ask === null ? "" : `only ${plural(row.free, "GPU")} free`)
        : `${plural(state.curveQuery.gpus, "GPU")} at ${price(row.average)}`,
      row.average === null ? "" : `${plural(row.free, "GPU")} free`,
      row.bid === null ? "" : `bid ${price(row.bid)} for ${plural(row.wanted, "GPU")}`,
    ],
  });
  listenForWindow(plot, (x) => timeAt(x));
  return plot;
}

/** Lets the person choose a window by dragging, or with shift and the arrow keys from the selected point. */
function listenForWindow(plot, timeAt) {
  const { element } = plot;
  const snap = (time) => edgesOf(state.curveQuery.horizon, now())
    .reduce((nearest, edge) => (Math.abs(edge - time) < Math.abs(nearest - time) ? edge : nearest));
  const at = (event) => timeAt(event.clientX - element.getBoundingClientRect().left);
  let anchor = null;
  element.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    anchor = at(event);
    element.setPointerCapture(event.pointerId);
  });
  element.addEventListener("pointermove", (event) => {
    if (anchor === null) return;
    const [a, b] = [anchor, at(event)].sort((x, y) => x - y);
    if (snap(b) > snap(a)) choose({ start: Math.max(snap(a), now()), end: snap(b) });
  });
  element.addEventListener("pointerup", () => {
    anchor = null;
  });
  element.addEventListener("pointercancel", () => {
    anchor = null;
  });
  element.addEventListener("keydown", (event) => {
    const point = plot.points[plot.chosen];
    if (!event.shiftKey || !point || !["ArrowLeft", "ArrowRight"].includes(event.key)) return;
    // The plot has already moved the selected point.
    const other = event.key === "ArrowRight" ? { end: point.end } : { start: point.start };
    choose({ start: choice.start ?? point.start, end: choice.end ?? point.end, ...other });
    if (choice.end <= choice.start) choose({ start: point.start, end: point.end });
  });
}
