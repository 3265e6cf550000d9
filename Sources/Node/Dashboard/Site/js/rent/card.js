// One rented machine: its state, its cost so far, how to connect, and what the renter can do with it.

import { h, setAttribute, setText } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { deviceNames, isOver, leaseNote, leaseReason, stateName, timeLeft } from "../lib/leases.js";
import { centsText, hourlyText, micros } from "../lib/money.js";
import { machineText } from "../lib/profiles.js";
import { verdictText } from "../lib/speeds.js";
import { span } from "../lib/time.js";
import { showLog } from "../panels/log.js";
import { setID, setProvider } from "../panels/ui.js";
import { endLease, reportProblem, resellLease } from "./actions.js";
import { connectionPanel } from "./connection.js";
import { loadWatcher } from "./load.js";
import { gpusText } from "./names.js";
import { extend } from "./rent.js";
import { changeImage, imageText } from "./setup.js";
import { openJupyter, runsJupyter } from "./tunnel.js";

const isOpen = (lease) => !isOver(lease);
const hasContainer = (lease) => isOpen(lease) && !lease.by_hand;

/** The buttons of a card. `run` takes the rental. */
const ACTIONS = [
  {
    text: "JupyterLab",
    kind: "primary",
    applies: (lease) => lease.state === "ready" && runsJupyter(lease),
    run: ({ lease }) => openJupyter(lease),
  },
  { text: "Find another machine", applies: (lease) => lease.state === "failed", run: () => location.assign("#/machines") },
  { text: "Extend", applies: isOpen, run: extend },
  { text: "Change image", applies: (lease) => isOpen(lease) && Boolean(lease.setup), run: ({ lease }) => changeImage(lease) },
  {
    text: "Log",
    applies: (lease) => Boolean(lease.ready_ms),
    run: ({ lease }) => showLog(`Log of ${lease.host}`, `leases/${lease.id}/log`, "The start command has no output yet."),
  },
  {
    text: "Resell",
    applies: (lease) => hasContainer(lease) && !lease.interruption_notice_ms,
    run: ({ lease }) => resellLease(lease),
  },
  { text: "Report", applies: hasContainer, run: ({ lease }) => reportProblem(lease) },
  { text: "End", kind: "danger", applies: hasContainer, run: endLease },
];

/**
 * @param {string} label
 * @returns {{element: HTMLElement, value: HTMLElement, detail: HTMLElement}}
 */
function fact(label) {
  const value = h("span");
  const detail = h("small");
  return { element: h("div", {}, h("dt", { text: label }), h("dd", {}, value, detail)), value, detail };
}

/** @returns {HTMLElement} With `update(rental)`. */
export function rentalCard() {
  let current = null;
  const title = h("h3");
  const name = h("span");
  const workspace = h("span", { class: "note" });
  const status = h("span", { class: "pill" });
  const note = h("p", { class: "rental-note" });
  const [time, cost, image, machine, provider] = ["Time", "Cost so far", "Image", "Machine", "Provider"].map(fact);
  const load = h("small");
  machine.detail.after(load);
  const showLoad = loadWatcher(load);
  const connection = connectionPanel();
  const buttons = ACTIONS.map(({ text, kind, run }) => h("button", { type: "button", class: kind, text, onclick: () => run(current) }));
  const card = h("article", { class: "rental" },
    h("header", {}, title, name, workspace, status, h("div", { class: "rental-actions" }, buttons)),
    note,
    h("dl", { class: "rental-facts" }, [time, cost, image, machine, provider].map(({ element }) => element)),
    connection);

  card.update = (rental) => {
    current = rental;
    const { lease, last } = rental;
    const hourly = `${hourlyText(micros(lease.price_micros) * BigInt(lease.gpus))} per hour`;
    const notes = [leaseReason(lease), leaseNote(lease, now())].filter(Boolean).join(". ");
    setAttribute(card, "aria-label", lease.host);
    setText(title, gpusText(lease.gpus, lease.gpu_class));
    setID(name, lease.id, "trade");
    setText(name.firstChild, lease.host);
    const kept = state.workspaces.find((one) => one.lease === lease.id);
    setText(workspace, kept ? `Workspace ${kept.name}` : "");
    setText(status, stateName(lease));
    setAttribute(status, "data-state", stateName(lease));
    setText(note, notes.charAt(0).toUpperCase() + notes.slice(1));

    setText(time.value, timeLeft({ ...lease, end_ms: last.end_ms }, now()));
    setAttribute(time.value, "data-soon", last.ends_soon);
    setText(time.detail, span(lease.start_ms, last.end_ms, now()) + (last === lease ? "" : ", extended"));
    setText(cost.value, lease.by_hand ? "Not metered" : `${centsText(rental.costMicros)} ${lease.currency}`);
    setText(cost.detail, isOver(lease) ? hourly : `of ${centsText(rental.totalMicros)} booked, at ${hourly}`);
    setText(image.value, imageText(lease.image_problem ? undefined : lease.setup));
    setText(machine.value, machineText(lease.machine));
    setText(machine.detail, [deviceNames(lease.devices), verdictText(lease)].filter(Boolean).join("; "));
    setAttribute(machine.detail, "title", lease.devices?.map(({ id }) => id).join("\n") || null);
    showLoad(lease);
    setProvider(provider.value, lease.counterparty, lease.provider_name);
    connection.update(lease);
    ACTIONS.forEach(({ applies }, index) => setAttribute(buttons[index], "hidden", !applies(lease)));
  };
  return card;
}
