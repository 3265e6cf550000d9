// What this node holds and owes, and what has happened while nobody looked.

import { post } from "../core/api.js";
import { h, setAttribute, setChildren } from "../core/dom.js";
import { currency, now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { activityText } from "../lib/activity.js";
import { blockText, gainText } from "../lib/claims.js";
import { micros, roundMicros } from "../lib/money.js";
import { gpuHours } from "../lib/text.js";
import { moment } from "../lib/time.js";
import { button, emptyLine, idButton, list, onView, panel } from "../panels/ui.js";
import { explainQuestion } from "../ticket/dialog.js";

/** @returns {HTMLElement} */
export function positionPanel() {
  const hours = list("Hours by class", (item) => item.gpu_class, [
    ["Class", "strong", (item) => item.gpu_class],
    ["You hold", "what", (item) => item.blocks.map((block) => blockText(block, now())).join("; ")],
    ["GPU-hours", "number", (item) => gpuHours(item.gpu_seconds)],
    ["Cost", "number", (item) => roundMicros(item.cost_micros)],
    ["Value", "number", (item) => roundMicros(item.value_micros)],
    ["Gain", "number", (item) => gainText(micros(item.value_micros) - micros(item.cost_micros))],
    ["Gain from resales", "number", (item) => gainText(item.sold_gain_micros)],
  ]);
  const dues = list("What you owe", (due) => due.node, [
    ["You owe", "what", (due) => ` ${due.name ?? ""}`, (due) => idButton("node", due.node)],
    ["Now", "number", (due) => roundMicros(micros(due.owed_micros) + micros(due.to_confirm_micros))],
    ["Later", "number", (due) => roundMicros(due.later_micros)],
    ["To keep your bookings", "what", (due) =>
      (due.deadline_ms ? `pay ${roundMicros(due.urgent_micros)} by ${moment(due.deadline_ms, now())}` : "")],
  ]);
  const empty = emptyLine("position", "You hold no GPU hours and owe nothing.");
  onView("portfolio", ["position"], () => {
    const { position } = state;
    hours.show(position.hours);
    dues.show(position.dues);
    setAttribute(hours, "hidden", position.hours.length === 0);
    setAttribute(dues, "hidden", position.dues.length === 0);
    empty.update(position.hours.length + position.dues.length === 0);
  });
  return panel("Position", {}, hours, dues, empty);
}

/** @returns {HTMLElement} */
export function newsPanel() {
  const rows = list("News", (item) => item.number, [
    ["Time", "", (item) => moment(item.time_ms, now())],
    ["What happened", "what", (item) => activityText(item, currency(), now())],
  ], (item) => (item.order ? idButton("order", item.order) : null));
  const failure = h("p", { class: "note", role: "alert" });
  const markRead = button("Mark as read", null, async () => {
    setChildren(failure, await post("news/read", { through: state.news.at(-1).number }).then(() => "", explainQuestion));
    refresh("position");
  });
  const element = panel("News", { tools: [failure, markRead] }, rows);
  onView("portfolio", ["position"], () => {
    rows.show(state.news.toReversed());
    setAttribute(element, "hidden", state.news.length === 0);
  });
  return element;
}
