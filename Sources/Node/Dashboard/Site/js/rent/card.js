// One rented machine: its state, its cost so far, how to connect, and what the renter can do with it.

import { h, setAttribute, setText } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { blockText } from "../lib/claims.js";
import { billOf, conditionOf, deviceNames, isOver, namedLease, stateName, timeLeft } from "../lib/leases.js";
import { hourlyText, micros } from "../lib/money.js";
import { statedText } from "../lib/profiles.js";
import { verdictText } from "../lib/speeds.js";
import { duration, span } from "../lib/time.js";
import { showLog } from "../panels/log.js";
import { setID, setProvider } from "../panels/ui.js";
import { endRental, reportProblem, resellRental, restartRental } from "./actions.js";
import { conditionList } from "./conditions.js";
import { connectionPanel } from "./connection.js";
import { addModel, showFiles } from "./files.js";
import { loadWatcher } from "./load.js";
import { gpusText } from "./names.js";
import { extend } from "./rent.js";
import { changeIdleLimit, changeImage, imageText } from "./setup.js";
import { openTool, toolName } from "./tunnel.js";

const isOpen = (lease) => !isOver(lease);
const hasContainer = (lease) => isOpen(lease) && !lease.by_hand;
const isReady = (lease) => lease.state === "ready" && !lease.by_hand;

/** The buttons of a card. `applies` takes the current lease and the rental, `label` that lease, and `run` the rental. */
const ACTIONS = [
  {
    text: "Open",
    label: toolName,
    kind: "primary",
    applies: (lease) => lease.state === "ready" && Boolean(lease.tool),
    run: (rental) => openTool(namedLease(rental)),
  },
  { text: "Find another machine", applies: (lease) => lease.state === "failed", run: () => location.assign("#/machines") },
  // The node gives advice about a pause only if a payment would help.
  { text: "Pay", applies: (_, rental) => Boolean(conditionOf(rental, "paused")?.advice), run: () => location.assign("#/money") },
  { text: "Add model", applies: isReady, run: addModel },
  { text: "Files", applies: (lease) => isReady(lease) || Boolean(lease.fetch_end_ms), run: showFiles },
  { text: "Restart", applies: (lease) => isReady(lease) && Boolean(lease.setup?.command), run: restartRental },
  { text: "Extend", applies: isOpen, run: extend },
  { text: "Change image", applies: (lease) => isOpen(lease) && Boolean(lease.setup), run: changeImage },
  { text: "Idle limit", applies: (lease) => isOpen(lease) && Boolean(lease.setup), run: changeIdleLimit },
  {
    text: "Log",
    applies: (lease) => Boolean(lease.ready_ms),
    run: ({ host, current }) => showLog(`Log of ${host}`, `leases/${current.id}/log`, emptyLogText(current)),
  },
  {
    text: "Resell",
    applies: (lease) => hasContainer(lease) && !lease.interruption_notice_ms,
    run: resellRental,
  },
  { text: "Report", applies: hasContainer, run: (rental) => reportProblem(namedLease(rental)) },
  { text: "End", kind: "danger", applies: hasContainer, run: endRental },
];

/**
 * @param {object} lease
 * @returns {string}
 */
function emptyLogText(lease) {
  if (!lease.setup || lease.setup.command) return "The start command has no output yet.";
  return isOver(lease) ? "Nothing was started." : "Nothing was started. To set a start command, press Change image.";
}

/**
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {string} Its hours, and what else limits them.
 */
function periodText(rental) {
  const { stop_idle_ms: idleMs, stages } = rental.current;
  const keptHours = stages?.map((stage) => blockText(stage, now())).join("; ");
  return [
    span(rental.start_ms, rental.end_ms, now()) + (rental.extensions > 0 ? ", extended" : ""),
    idleMs && !isOver(rental) && `Ends if idle for ${duration(idleMs)}`,
    stages && `Not resold or pledged: ${keptHours || "nothing"}`,
  ].filter(Boolean).join(". ");
}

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
  const conditions = conditionList();
  const [time, cost, image, machine, provider] = ["Time", "Cost", "Image", "Machine", "Provider"].map(fact);
  const load = h("small");
  const use = h("small");
  machine.detail.after(load, use);
  const showLoad = loadWatcher(load);
  const connection = connectionPanel();
  const buttons = ACTIONS.map(({ text, kind, run }) => h("button", { type: "button", class: kind, text, onclick: () => run(current) }));
  const card = h("article", { class: "rental" },
    h("header", {}, title, name, workspace, status, h("div", { class: "rental-actions" }, buttons)),
    conditions,
    h("dl", { class: "rental-facts" }, [time, cost, image, machine, provider].map(({ element }) => element)),
    connection);

  card.update = (rental) => {
    current = rental;
    const lease = namedLease(rental);
    const bill = billOf(rental);
    const hourly = `${hourlyText(micros(lease.price_micros) * BigInt(lease.gpus))} per hour`;
    setAttribute(card, "aria-label", lease.host);
    setText(title, gpusText(lease.gpus, lease.gpu_class));
    setID(name, rental.id, "trade");
    setText(name.firstChild, lease.host);
    const kept = state.workspaces.find((one) => rental.leases.includes(one.lease));
    setText(workspace, kept ? `Workspace ${kept.name}` : "");
    setText(status, stateName(lease));
    setAttribute(status, "data-state", stateName(lease));
    conditions.update(rental);

    setText(time.value, timeLeft(rental, now()));
    setAttribute(time.value, "data-soon", Boolean(conditionOf(rental, "ends_soon")));
    setText(time.detail, periodText(rental));
    const amount = isOver(rental) ? bill.total : `${bill.charged} so far`;
    const outlook = [`of ${bill.total}, at ${hourly}`, bill.unconfirmed].filter(Boolean).join("; ");
    setText(cost.value, lease.by_hand ? "Not metered" : amount);
    setText(cost.detail, isOver(rental) ? hourly : outlook);
    setText(image.value, imageText(lease.image_problem ? undefined : lease.setup));
    setText(machine.value, statedText(lease.machine));
    setText(machine.detail, [deviceNames(lease.devices), verdictText(lease)].filter(Boolean).join("; "));
    setAttribute(machine.detail, "title", lease.devices?.map(({ id }) => id).join("\n") || null);
    showLoad(lease);
    setText(use, lease.use_text ? `In use: ${lease.use_text}` : "");
    setProvider(provider.value, lease.counterparty, lease.provider_name);
    connection.update(lease);
    ACTIONS.forEach(({ applies, label }, index) => {
      setAttribute(buttons[index], "hidden", !applies(lease, rental));
      if (label) setText(buttons[index], label(lease));
    });
  };
  return card;
}
