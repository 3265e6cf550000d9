// How to get into a lease: the ssh command, and the command and link for a forwarded port.

import { h, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { copyLine } from "../panels/copy.js";
import { number } from "../ticket/fields.js";
import { section } from "../wallet/section.js";

const USUAL_PORT = 8888;
const HIGHEST_PORT = 65_535;
/** Only root may listen below this port, so a lower one is forwarded to a local port that is higher by the offset. */
const FIRST_UNPRIVILEGED_PORT = 1024;
const PRIVILEGED_OFFSET = 8000;

/**
 * @param {object} lease
 * @returns {string} A command that opens a shell without any ssh configuration.
 */
export const sshCommand = (lease) => `${state.sshCommand} ${lease.host}`;

/**
 * Browsers send a host's cookies to all its ports, and the provider must not get this page's session.
 *
 * @param {number|string} port
 * @returns {string} The origin of a local port, under a name other than the one in the page's address.
 */
export const forwardedOrigin = (port) => (location.hostname === "localhost" ? `http://127.0.0.1:${port}` : `http://localhost:${port}`);

/**
 * @param {object} lease
 * @param {number} port In the container.
 * @returns {{command: string, url: string, label: string}}
 */
function forwarding(lease, port) {
  const localPort = port < FIRST_UNPRIVILEGED_PORT ? port + PRIVILEGED_OFFSET : port;
  const origin = forwardedOrigin(localPort);
  const command = `${sshCommand(lease)} -N -L ${localPort}:127.0.0.1:${port}`;
  const tool = lease.tool?.ports[0] === port ? lease.tool : null;
  const url = origin + (tool?.path ?? "");
  return { command, url, label: tool?.title ?? url };
}

/**
 * @param {?{command: string, url: string, label: string}} forwarded
 * @returns {HTMLElement[]}
 */
function forwardingLines(forwarded) {
  if (!forwarded) return [h("span", { class: "note", text: `Enter a port from 1 to ${HIGHEST_PORT}.` })];
  const address = h("a", { href: forwarded.url, target: "_blank", rel: "noreferrer", text: forwarded.label });
  return [copyLine(forwarded.command), h("span", { class: "note" }, "Keep this running, then open ", address, ".")];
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
    forwarded.show(value >= 1 && value <= HIGHEST_PORT ? forwarding(current, value) : undefined);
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
