// A provider's overview: earnings, what needs attention, payment methods, what is rented out, and the machines.

import { earningsChart } from "../charts/earnings.js";
import { h, setAttribute } from "../core/dom.js";
import { link, viewName } from "../core/router.js";
import { allRentals, currency, now, state } from "../core/state.js";
import { namedLease } from "../lib/leases.js";
import { micros, roundMicros, upToCents } from "../lib/money.js";
import { canBePaid, hasWorker, tasksOf } from "../lib/provider.js";
import { count } from "../lib/text.js";
import { utc } from "../lib/time.js";
import { copyLine } from "../panels/copy.js";
import { machinesPanel } from "../panels/machines.js";
import { emptyLine, emptyState, onView, panel } from "../panels/ui.js";
import { competitionPanel } from "../sell/competition.js";
import { devicesPanel } from "../sell/devices.js";
import { paymentMethodsPanel } from "../sell/payments.js";
import { gpusPanel } from "../sell/selling.js";
import { section } from "../wallet/section.js";
import { rentedOutPanel } from "./leases.js";

/** @returns {string[][]} The headline figures, each a label, a value and a note. */
function figures() {
  const { standing, provider } = state;
  const money = (amounts) => `${roundMicros(amounts.reduce((sum, amount) => sum + micros(amount), 0n))} ${currency()}`;
  const gpusWhere = (gpusOf) => count(standing.classes.reduce((sum, week) => sum + gpusOf(week), 0));
  const month = utc(now()).slice(0, 7);
  const today = standing.today.filter(({ use }) => use === "lease").map((sum) => sum.earned_micros);
  const beforeTax = (row) => micros(row.agreed_micros) - micros(row.tax_micros);
  const thisMonth = provider.earnings.filter((row) => row.month === month).map(beforeTax);
  const debts = [...state.accounts.values()].map(({ agreed }) => micros(agreed.net_micros)).filter((net) => net > 0n);
  return [
    ["GPUs rented", `${gpusWhere((week) => week.hours[0].sold)} of ${gpusWhere((week) => week.gpus)}`,
      `${gpusWhere((week) => week.hours[0].on_sale)} on sale`],
    ["Earned today", money(today), "before tax"],
    ["Earned this month", money(thisMonth), `${money(provider.earnings.map(beforeTax))} in total`],
    ["Owed to you", money(debts.map(upToCents)), "not paid yet"],
  ];
}

/**
 * @param {string[][]} rows
 * @returns {HTMLElement[]}
 */
const figureTiles = (rows) => rows.map(([label, value, note]) =>
  h("div", { class: "panel tile" }, h("span", { class: "note", text: label }), h("b", { text: value }), h("small", { text: note })));

/**
 * @param {import("../lib/provider.js").Task[]} tasks
 * @returns {HTMLElement}
 */
function taskList(tasks) {
  if (tasks.length === 0) return h("p", { class: "all-clear", text: "Nothing needs your attention." });
  return h("ul", { class: "tasks" }, tasks.map(({ text, view }) =>
    h("li", {}, h("span", { text }), view && h("a", { href: link(view), text: viewName(view) }))));
}

/** @returns {HTMLElement} */
export function overviewView() {
  const tiles = section({ class: "tiles" }, figureTiles);
  const tasks = section({ class: "panel-body" }, taskList);
  const gpus = h("div", { class: "stack" }, gpusPanel(), devicesPanel());
  const loading = ["standing", "provider"].map((topic) => emptyLine(topic, ""));
  const invitation = panel("Rent out your GPUs", { className: "invitation" }, emptyState("No GPUs are connected to this node",
    "Run this command on the machine that has the GPUs. It checks the machine, suggests a price, and starts selling.",
    copyLine("sudo p2pnode provide")));
  const business = h("div", { class: "stack" }, tiles,
    h("div", { class: "halves" }, panel("Needs attention", {}, tasks), paymentMethodsPanel()),
    h("div", { class: "halves" }, panel("Earnings by day", {}, earningsChart()), competitionPanel()),
    rentedOutPanel("overview"), machinesPanel("overview"), gpus);

  onView("overview", ["standing", "provider", "status", "rentals", "accounts", "network"], () => {
    const { status, standing, provider } = state;
    const isLoaded = Boolean(status && standing && provider);
    const leases = allRentals().map(namedLease).filter((lease) => lease.role === "provider");
    const hasGPUs = isLoaded && (hasWorker(standing) || standing.offers.length + standing.classes.length > 0);
    const isProvider = hasGPUs || (isLoaded && leases.length > 0);
    loading[0].update(!isLoaded);
    loading[1].update(false);
    setAttribute(invitation, "hidden", !isLoaded || hasGPUs);
    setAttribute(business, "hidden", !isProvider);
    if (!isProvider) return;
    setAttribute(gpus, "hidden", standing.classes.length === 0);
    tiles.show(figures());
    const isPayable = canBePaid(provider.paymentMethods, provider.wallet);
    tasks.show(tasksOf({ status, standing, leases, accounts: [...state.accounts.values()], isPayable }));
  }, ["rentals", "accounts"]);
  return h("div", { class: "stack page" }, loading, invitation, business);
}
