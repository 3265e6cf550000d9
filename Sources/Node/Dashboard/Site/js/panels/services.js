// The services that were started with `p2pnode serve`. Their replicas are among the jobs.

import { setAttribute } from "../core/dom.js";
import { state } from "../core/state.js";
import { centsText, micros } from "../lib/money.js";
import { count } from "../lib/text.js";
import { list, onView, panel } from "./ui.js";

/**
 * @param {object} service
 * @returns {object[]}
 */
function readyReplicas(service) {
  return service.replicas.filter((replica) => replica.state === "ready");
}

/**
 * @param {object} service
 * @returns {string}
 */
function latencies(service) {
  const known = readyReplicas(service).map((replica) => replica.latency_ms).filter((ms) => ms !== undefined);
  return known.length > 0 ? `${known.join(", ")} ms` : "";
}

/**
 * @param {object} service
 * @returns {string}
 */
function hourlyCost(service) {
  return centsText(service.replicas.reduce((sum, replica) => sum + micros(replica.hourly_micros), 0n));
}

/**
 * @param {object} service
 * @returns {string}
 */
function readiness(service) {
  return `${service.state === "unknown" ? "?" : readyReplicas(service).length} of ${service.wanted_replicas}`;
}

/**
 * @param {object} service
 * @returns {string}
 */
function warnings(service) {
  const troubled = service.replicas.filter((replica) => replica.problem !== undefined);
  return [...troubled.map((replica) => `Replica ${replica.job}: ${replica.problem}.`), ...service.warnings].join(" ");
}

/** @returns {HTMLElement} */
export function servicesPanel() {
  const rows = list("Services", (service) => service.name, [
    ["Service", "what strong", (service) => service.name],
    ["State", "", (service) => service.state],
    ["Address", "id", (service) => service.url],
    ["Ready", "number", readiness],
    ["Latency", "number", latencies],
    ["Requests", "number", (service) => count(service.requests)],
    ["Errors", "number", (service) => count(service.errors)],
    ["An hour", "number", hourlyCost],
    ["Spent", "number", (service) => `${centsText(service.spent_micros)} ${service.currency}`],
    ["Warnings", "state", warnings],
  ]);
  const element = panel("Services", {}, rows);
  setAttribute(element, "hidden", true);
  onView("jobs", ["jobs"], () => {
    rows.show(state.services);
    setAttribute(element, "hidden", state.services.length === 0);
  });
  return element;
}
