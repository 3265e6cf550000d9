// The owner's screen: standing offers, the week of each GPU, today's cost and earnings, and power events.

import { USES, weekChart } from "../charts/week.js";
import { post } from "../core/api.js";
import { h, keyedRows, setAttribute, setChildren, setText } from "../core/dom.js";
import { currency, now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { formatMicros, micros, roundMicros } from "../lib/money.js";
import { gpuHours, plural } from "../lib/text.js";
import { moment, span } from "../lib/time.js";
import { machinesPanel } from "../panels/machines.js";
import { button, download, emptyLine, list, onView, panel } from "../panels/ui.js";
import { sellAgain, takeBack } from "../sell/devices.js";
import { ask, explainQuestion } from "../ticket/dialog.js";
import { field, word } from "../ticket/fields.js";

/** The parts of a standing offer: key, label, what holds when it is empty, and a hint. */
const PARTS = [
  ["gpus", "GPUs", "all", "A number, a class, or both."],
  ["price", "Price", "", "2.10, index - 3% or cost + 15%"],
  ["interruptible", "Interruptible price", "none", "0.20 or 50%, for hours that you can take back."],
  ["notice", "Notice", "2m", "How long an interrupted renter has to leave."],
  ["least", "Minimum price", "none", "1.50, cost, or 1.50 and cost"],
  ["hours", "Hours", "always", "For example 22:00-08:00, Sat, Sun, in the node's time zone."],
  ["ahead", "Sell ahead", "7d", ""], ["shortest", "Shortest lease", "one slot", ""],
  ["smallest", "Smallest lease", "1", "The fewest GPUs that a renter can take."], ["region", "Region", "default", ""],
  ["machines", "Machines", "all", "For a cluster: machine names, separated by commas."],
];

const kWh = (joules) => (joules / 3_600_000).toFixed(2);

export const standingView = () => h("div", { class: "stack" },
  offersPanel(), h("div", { class: "halves" }, todayPanel(), eventsPanel()), weekPanel(), machinesPanel("standing"));

const follow = (draw) => onView("standing", ["standing"], () => state.standing && draw(state.standing));

async function send(path, request) {
  await post(path, request);
  await refresh("standing");
}

function offersPanel() {
  const rows = list("Standing offers", JSON.stringify,
    PARTS.map(([key, label, otherwise]) => [label, "", (offer) => offer[key] ?? otherwise]), (offer) => [
      button("Change", `Change standing offer ${offer.number}`, () => edit(offer)),
      button("Remove", `Remove standing offer ${offer.number}`, () => ask({
        title: "Remove this standing offer?", action: "Remove", kind: "danger",
        body: [h("p", { text: "Its unsold hours are taken off the market. Existing leases are not affected." })],
        run: () => send("standing", { remove: offer.number }),
      })),
    ]);
  const empty = emptyLine("standing", "No standing offers yet. A standing offer keeps your free GPU hours on sale automatically.");
  const troubles = h("p", { class: "problem", role: "status", hidden: true });
  follow((week) => {
    rows.show(week.offers.map((offer, index) => ({ ...offer, number: index + 1 })));
    empty.update(week.offers.length === 0);
    setText(troubles, week.troubles.join(" "));
    setAttribute(troubles, "hidden", week.troubles.length === 0);
  });
  return panel("Standing offers", { className: "low", tools: [button("New standing offer", null, () => edit({}))] },
    troubles, rows, empty);
}

function edit(offer) {
  const inputs = PARTS.map(([key, , placeholder]) => word({ name: key, value: offer[key], placeholder, required: !placeholder }));
  const request = () => ({
    remove: offer.number,
    set: { gpus: "all", price: "", ...Object.fromEntries(inputs.map(({ name, value }) => [name, value.trim()]).filter(([, text]) => text)) },
  });
  const result = h("div", { role: "status" });
  const tryOut = async () => {
    const lines = await post("standing", { ...request(), dry_run: true }).then(dryRunLines, (error) => [explainQuestion(error)]);
    setChildren(result, lines.map((text) => h("p", { text })));
  };
  const form = h("div", { class: "form-grid" }, PARTS.map(([, label, , hint], index) => field(label, inputs[index], hint)));
  form.opened = () => inputs[1].focus();
  return ask({
    title: "Standing offer", action: "Save", kind: "offer", body: [form, button("Preview", null, tryOut), result],
    run: () => send("standing", request()),
  });
}

const dryRunLines = ({ troubles, dry_run: run }) => [
  ...troubles,
  ...run.warnings ?? [],
  `Your standing offers would place ${plural(run.offers.length, "offer")} now. They could have won ${run.trades} of `
    + `last week's ${plural(run.market_trades, "trade")}, earning ${roundMicros(run.earned_micros)} ${currency()}.`,
  ...run.offers.slice(0, 8).map((offer) =>
    `${offer.gpus} × ${offer.gpu_class} at ${formatMicros(offer.price_micros)}, ${span(offer.start_ms, offer.end_ms, now())}`
    + (offer.interruptible ? ", interruptible" : "")),
];

function todayPanel() {
  const rows = list("Today", ({ use }) => use, [
    ["Use", "", ({ use }) => ({ lease: "leases", idle: "idle work" }[use] ?? use)],
    ["GPU-hours", "number", (sum) => gpuHours(sum.gpu_seconds)], ["kWh", "number", (sum) => kWh(sum.joules)],
    ["Earned", "number", (sum) => roundMicros(sum.earned_micros)], ["Power cost", "number", (sum) => roundMicros(sum.cost_micros)],
    ["Net", "number strong", (sum) => roundMicros(micros(sum.earned_micros) - micros(sum.cost_micros))],
  ]);
  const empty = emptyLine("standing", "Connect a worker to measure GPU use and power.");
  follow(({ today }) => {
    rows.show(today);
    empty.update(today.length === 0);
  });
  return panel("Today", { tools: [button("Power and idle work", null, editFigures)] }, rows, empty);
}

function editFigures() {
  const [power, idle] = [word({ value: state.standing?.power_price }), word({ value: state.standing?.idle_earns })];
  return ask({
    title: "Power and idle work", action: "Save",
    body: [
      field(`Power price in ${currency()} per kWh`, power, "0.32, or by hour: 0.32; 22:00-06:00 0.18"),
      field(`Earnings from idle work in ${currency()} per GPU-hour`, idle,
        "GPUs are never rented out for less. Set the work itself with the worker's --idle or --idle-image option."),
    ],
    run: () => send("standing", { power_price: power.value.trim(), idle_earns: idle.value.trim() }),
  });
}

function eventsPanel() {
  const rows = list("Power events", (report) => report.start_ms, [
    ["When", "", ({ start_ms: start, end_ms: end, until_ms: until }) =>
      (end ? span(start, end, now()) : `in progress${until ? ` until ${moment(until, now())}` : ""}`)],
    ["GPUs", "", (report) => String(report.only_gpus?.length ?? report.machines?.join(", ") ?? "all")],
    ["GPU-hours withdrawn", "number", (report) => (report.only_gpus ? "–" : gpuHours(report.withdrawn_gpu_seconds))],
    ["Shed", "number", ({ watts, joules }) => `${watts} W, ${kWh(joules)} kWh`],
  ], ({ start_ms: start }) => button("Report", `Signed report of ${moment(start, now())}`,
    () => download(`shed-${start}.json`, state.shedReports.find((report) => report.start_ms === start))));
  const empty = emptyLine("standing", "No power events so far.");
  const toggle = button("Take back all", null, () => (state.standing?.shed ? sellAgain() : takeBack()));
  const element = panel("Power events", { className: "low", tools: [toggle] }, rows, empty);
  follow(({ shed }) => {
    rows.show(state.shedReports);
    empty.update(state.shedReports.length === 0);
    setText(toggle, shed ? "Sell again" : "Take back all");
    setAttribute(element, "data-alert", Boolean(shed));
  });
  return element;
}

function weekPanel() {
  const charts = h("div");
  const show = keyedRows(charts, (week) => week.gpu_class, weekChart);
  const empty = emptyLine("standing", "No GPUs yet. Connect a worker or add a standing offer.");
  follow(({ classes }) => {
    show(classes);
    empty.update(classes.length === 0);
  });
  const legend = Object.entries(USES).map(([use, text]) => h("span", { class: "note" }, h("i", { "data-use": use }), text));
  return panel("Next 7 days", { tools: legend }, charts, empty);
}
