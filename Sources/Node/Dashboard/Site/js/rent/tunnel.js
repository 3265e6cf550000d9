// Opens a lease's tool through a tunnel that the node starts.

import { post } from "../core/api.js";
import { h, setChildren } from "../core/dom.js";
import { logView } from "../panels/log.js";
import { ask, explainQuestion } from "../ticket/dialog.js";
import { waitFor } from "./purchase.js";

/**
 * @param {object} lease
 * @returns {string} The name of its tool.
 */
export const toolName = ({ tool }) => tool?.title ?? `Port ${tool?.ports[0]}`;

/**
 * @param {string} address The server's address on the node's computer.
 * @param {string} name
 * @returns {HTMLElement[]}
 */
function linkTo(address, name) {
  const { port, pathname, search } = new URL(address);
  // Browsers send a host's cookies to all its ports, and the provider must not get this page's session.
  const origin = location.hostname === "localhost" ? `http://127.0.0.1:${port}` : `http://localhost:${port}`;
  const href = origin + pathname + search;
  return [
    h("a", { class: "button", href, target: "_blank", rel: "noreferrer", text: `Open ${name}` }),
    h("p", { class: "note", text: "The link works on the computer that runs your node, until the lease ends." }),
  ];
}

/**
 * Shows the link as soon as the server answers. A browser would block a window that opens by itself that late.
 *
 * @param {object} lease
 * @returns {Promise<void>}
 */
export async function openTool(lease) {
  const name = toolName(lease);
  const log = logView(`leases/${lease.id}/log`, "The start command has no output yet.");
  log.setAttribute("aria-live", "off");
  const content = h("div", { class: "stack", "aria-live": "polite" }, h("p", { text: `Waiting for ${name} to answer…` }), log);
  const closed = ask({ title: `${name} on ${lease.host}`, body: [content] });
  try {
    const address = await waitFor(async () => (await post(`leases/${lease.id}/tunnel`, {})).url, () => content.isConnected);
    if (address) setChildren(content, linkTo(address, name));
  } catch (error) {
    setChildren(content, h("p", { class: "problem lines", text: explainQuestion(error) }));
  }
  await closed;
}
