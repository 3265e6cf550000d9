// The jobs that were started with `p2pnode launch`, each with its log and a way to stop it.

import { post } from "../core/api.js";
import { h, setAttribute, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { centsText } from "../lib/money.js";
import { count } from "../lib/text.js";
import { duration, moment } from "../lib/time.js";
import { finder } from "../panels/finder.js";
import { showLog } from "../panels/log.js";
import { servicesPanel } from "../panels/services.js";
import { button, emptyLine, emptyState, list, onView, panel } from "../panels/ui.js";
import { ask } from "../ticket/dialog.js";

const FINAL_STATES = ["succeeded", "failed", "stopped"];

/**
 * @param {object} job
 * @returns {HTMLElement}
 */
function statePill(job) {
  const exit = job.state === "failed" && job.status !== undefined ? `, exit status ${job.status}` : "";
  return h("span", { class: "pill", "data-state": job.state, text: job.is_queued ? "queued" : job.state + exit });
}

/**
 * @param {object} job
 * @returns {string} For a replica, the limit of its service.
 */
function budgetText(job) {
  if (!job.service) return centsText(job.budget_micros);
  const service = state.services.find(({ name }) => name === job.service);
  return service ? `${centsText(service.budget_micros)} in ${duration(service.budget_period_ms)}` : "";
}

/**
 * @param {string} id
 * @returns {Promise<void>}
 */
function stopJob(id) {
  return ask({
    title: `Stop job ${id}?`, action: "Stop job", kind: "danger", startsOnBack: true,
    body: [h("p", { text: "Its command stops, its results so far are fetched, and its machine is released." })],
    run: async () => {
      await post(`jobs/${id}/stop`, {});
      await refresh("jobs");
    },
  });
}

/**
 * @param {object} job
 * @returns {Array<?HTMLElement>}
 */
function actionsOf({ id, state: jobState }) {
  return [
    button("Log", `Log of job ${id}`, () => showLog(`Log of job ${id}`, `jobs/${id}/log`, "The job has no output yet.")),
    FINAL_STATES.includes(jobState) ? null : button("Stop", `Stop job ${id}`, () => stopJob(id)),
  ];
}

/** @returns {HTMLElement} */
export function jobsView() {
  const find = finder("jobs", () => mark("jobs"));
  // The other sort orders need a price and a GPU count, which a job does not have.
  const [search] = find.tools;
  // A row's pill is made once, so its key changes with the state.
  const rows = list("Jobs", (job) => job.id + job.state + job.is_queued, [
    ["Job", "id", (job) => job.id],
    ["Name", "what strong", (job) => job.name],
    ["State", "", () => "", statePill],
    ["Started", "", (job) => moment(job.created_ms, now())],
    ["Spent", "number", (job) => `${centsText(BigInt(job.spent_micros) - BigInt(job.reserved_micros ?? 0))} ${job.currency}`],
    ["Reserved", "number", (job) => (job.reserved_micros ? centsText(job.reserved_micros) : "")],
    ["Budget", "number", budgetText],
    ["Lease", "id", (job) => job.host ?? ""],
    ["Last event", "state", (job) => job.note],
    ["Results", "state", (job) => job.results],
  ], actionsOf);
  const status = emptyLine("jobs", "No jobs match your search.");
  const none = emptyState("No jobs yet",
    "A job rents a machine, runs your command on it, and brings the results back. Start one from your project's folder:",
    h("code", { text: "p2pnode launch --class h100 --for 2h -- python train.py" }));
  const element = panel("Jobs", { tools: [search] }, rows, status, none, find.more);
  onView("jobs", ["jobs"], () => {
    const hasNone = state.loaded.has("jobs") && state.jobs.length === 0;
    rows.show(find.page(state.jobs));
    status.update(find.found.length === 0 && !hasNone);
    setAttribute(none, "hidden", !hasNone);
    setAttribute(rows, "hidden", find.found.length === 0);
    setAttribute(search, "hidden", state.jobs.length === 0);
    setText(element.heading, find.found.length > 0 ? `Jobs (${count(find.found.length)})` : "Jobs");
  });
  return h("div", { class: "stack page" }, servicesPanel(), element);
}
