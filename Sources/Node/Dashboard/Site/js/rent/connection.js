// How to get into a lease: the commands for a shell and for a port.

import { h, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { copyLine } from "../panels/copy.js";
import { number } from "../ticket/fields.js";
import { section } from "../wallet/section.js";

const USUAL_PORT = 8888;
const HIGHEST_PORT = 65_535;

/**
 * @param {object} lease
 * @returns {string} A command that opens a shell without any ssh configuration.
 */
export const sshCommand = (lease) => `${state.sshCommand} ${lease.host}`;

/**
 * @param {?string} command
 * @returns {HTMLElement[]}
 */
function forwardingLines(command) {
  if (!command) return [h("span", { class: "note", text: `Enter a port from 1 to ${HIGHEST_PORT}.` })];
  return [copyLine(command), h("span", { class: "note", text: "Keep this running, and open the address that it prints." })];
}

/** @returns {HTMLElement} With `update(lease)`. */
export function connectionPanel() {
  const shellLabel = h("span");
  const shell = section({}, copyLine);
  const port = number({ class: "short", inputmode: "numeric", "aria-label": "Port to forward" });
  const forwarded = section({ class: "forwarded" }, forwardingLines);
  const portRow = h("div", { class: "connection-row" }, h("label", {}, "Port ", port), forwarded);
  const element = h("div", { class: "connection" },
    h("div", { class: "connection-row" }, shellLabel, shell), portRow);
  let current = null;
  let suggestedPort = null;

  const showPort = () => {
    const value = /^\d+$/.test(port.value.trim()) ? Number(port.value) : 0;
    const command = `${state.openCommand} ${current.host.replace(/^lease-/, "")} --port ${value}`;
    forwarded.show(value >= 1 && value <= HIGHEST_PORT ? command : undefined);
  };
  port.addEventListener("input", showPort);
  element.update = (lease) => {
    current = lease;
    const isReady = lease.state === "ready";
    const isReachable = Boolean(state.sshCommand) && (isReady || Boolean(lease.fetch_end_ms));
    setAttribute(element, "hidden", !isReachable);
    setAttribute(portRow, "hidden", !isReady);
    if (!isReachable) return;
    const usualPort = lease.tool?.ports[0] ?? USUAL_PORT;
    if (usualPort !== suggestedPort) {
      suggestedPort = usualPort;
      port.value = usualPort;
    }
    setText(shellLabel, isReady ? "Shell" : "Files");
    shell.show(sshCommand(lease));
    showPort();
  };
  return element;
}
