// A dialog that follows the end of a log.

import { getText } from "../core/api.js";
import { h, setText } from "../core/dom.js";
import { ask, explainQuestion } from "../ticket/dialog.js";

const POLL_MS = 2000;
const ESCAPE = "\u001b";
const TERMINAL_CODES = new RegExp(`${ESCAPE}\\[[0-9;?]*[A-Za-z]`, "g");

/**
 * A log without colour codes, and with only the last state of each progress bar.
 *
 * @param {string} log
 * @returns {string}
 */
export function plainLog(log) {
  const lines = log.replace(TERMINAL_CODES, "").split("\n");
  return lines.map((line) => line.split("\r").findLast(Boolean) ?? "").join("\n");
}

/**
 * @param {string} path The log's route.
 * @param {string} emptyText
 * @returns {HTMLElement} Follows the log for as long as it is in the page.
 */
export function logView(path, emptyText) {
  const text = h("pre", { class: "log", tabindex: 0, role: "region", "aria-label": "Log", text: "Loading…" });
  const update = async () => {
    const log = await getText(path).then(plainLog, explainQuestion);
    const isAtEnd = text.scrollTop + text.clientHeight >= text.scrollHeight - 4;
    setText(text, log || emptyText);
    if (isAtEnd) text.scrollTop = text.scrollHeight;
    setTimeout(() => text.isConnected && update(), POLL_MS);
  };
  update();
  return text;
}

/**
 * @param {string} title
 * @param {string} path The log's route.
 * @param {string} emptyText
 * @returns {Promise<void>} Resolves when the dialog is closed.
 */
export const showLog = (title, path, emptyText) => ask({ title, body: [logView(path, emptyText)] });
