// Opens a lease's JupyterLab through a tunnel that the node starts.

import { post } from "../core/api.js";
import { h, setChildren } from "../core/dom.js";
import { state } from "../core/state.js";
import { ask, explainQuestion } from "../ticket/dialog.js";
import { forwardedOrigin } from "./connection.js";
import { waitFor } from "./purchase.js";

/**
 * @param {object} lease
 * @returns {boolean} Whether it has the start command of that template, which works with other images too.
 */
export function runsJupyter({ setup }) {
  return state.templates.some(({ name, command }) => name === "jupyter" && command === setup?.command);
}

/**
 * @param {string} address The server's address on the node's computer.
 * @returns {HTMLElement[]}
 */
function linkTo(address) {
  const { port, pathname, search } = new URL(address);
  const href = forwardedOrigin(port) + pathname + search;
  return [
    h("a", { class: "button", href, target: "_blank", rel: "noreferrer", text: "Open JupyterLab" }),
    h("p", { class: "note", text: "The link works on the computer that runs your node, until the lease ends." }),
  ];
}

/**
 * Shows the link as soon as the server answers. A browser would block a window that opens by itself that late.
 *
 * @param {object} lease
 * @returns {Promise<void>}
 */
export async function openJupyter(lease) {
  const content = h("div", { class: "stack", "aria-live": "polite" }, h("p", { text: "Waiting for JupyterLab to start…" }));
  const closed = ask({ title: `JupyterLab on ${lease.host}`, body: [content] });
  try {
    const address = await waitFor(async () => (await post(`leases/${lease.id}/tunnel`, {})).url, () => content.isConnected);
    if (address) setChildren(content, linkTo(address));
  } catch (error) {
    setChildren(content, h("p", { class: "problem", text: explainQuestion(error) }));
  }
  await closed;
}
