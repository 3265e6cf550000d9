// The files on a rented machine: browsing, uploading and downloading them, and having the machine fetch a model.

import { get, query, send } from "../core/api.js";
import { h, setAttribute, setChildren, setText } from "../core/dom.js";
import { now } from "../core/state.js";
import { bytes, sentence } from "../lib/text.js";
import { moment } from "../lib/time.js";
import { button, list } from "../panels/ui.js";
import { ask, explainQuestion } from "../ticket/dialog.js";
import { field, select, word } from "../ticket/fields.js";
import { toolOf } from "./setup.js";

/** The node's limits for a piece of an upload, and for the entries that it lists. */
const PIECE_BYTES = 16 * 2 ** 20;
const MOST_ENTRIES = 1000;

/**
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<?object>}
 */
export function addModel({ id, host, current }) {
  const link = word({ required: true, placeholder: "huggingface.co/…" });
  const folders = toolOf(current.setup).folders;
  const folder = folders
    ? select([["", "Choose by the link"], ...folders.map((path) => [`${path}/`, path])])
    : word({ placeholder: "models" });
  const token = word({ type: "password" });
  const progress = h("p", { class: "note", role: "status" });
  return ask({
    title: `Add a model to ${host}`, action: "Download",
    body: [
      field("Link", link, "From Hugging Face, Civitai or GitHub. The machine fetches the file, also if you close this page."),
      field("Folder", folder),
      field("Token (optional)", token, "For a gated model, and for Civitai. The provider can read it."),
      progress,
    ],
    run: async () => {
      const request = { link: link.value, target: folder.value.trim() || undefined, token: token.value.trim() || undefined };
      return send("POST", `rentals/${id}/downloads`, request).then((status) => ({ request, status }));
    },
    done: ({ request, status }) => {
      follow(`rentals/${id}/downloads`, request, status, progress);
      return progress;
    },
  });
}

/**
 * Shows a download's progress for as long as the element is in the page.
 *
 * @param {string} route
 * @param {object} request
 * @param {object} first The download's status so far.
 * @param {HTMLElement} element
 * @returns {Promise<void>}
 */
async function follow(route, request, first, element) {
  try {
    for (let status = first; element.isConnected; status = await send("POST", route, { ...request, follows: true })) {
      setText(element, sentence(status.text));
      if (status.path) return;
    }
  } catch (error) {
    element.className = "problem";
    setText(element, explainQuestion(error));
  }
}

/**
 * @param {string} route
 * @param {string} path
 * @param {File} file
 * @param {function(number): void} report Takes the bytes that have arrived. It stops the upload by throwing.
 * @returns {Promise<void>}
 */
async function upload(route, path, file, report) {
  let offset = 0;
  do {
    report(offset);
    const piece = file.slice(offset, offset + PIECE_BYTES);
    offset = (await send("PUT", `${route}?${query({ path, offset, bytes: file.size })}`, piece)).received_bytes;
  } while (offset < file.size);
}

/**
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<?object>}
 */
export function showFiles({ id, host, current }) {
  const route = `rentals/${id}/file`;
  let folder = "";
  let entries = [];
  const place = h("nav", { "aria-label": "Folder" });
  const status = h("p", { class: "note", role: "status" });
  const rows = list("Files", ({ name }) => folder + name, [
    ["Name", "what strong", (entry) => entry.name],
    ["Size", "number", (entry) => (entry.bytes === undefined ? "" : bytes(entry.bytes))],
    ["Changed", "", (entry) => moment(entry.modified_ms, now())],
  ], ({ name, bytes: size }) => {
    const path = folder + name;
    if (size === undefined) return [button("Open", `Open ${name}`, () => attempt(() => open(`${path}/`)))];
    return [h("a", { href: `/v1/${route}?${query({ path })}`, download: name, "aria-label": `Download ${name}`, text: "Download" })];
  });

  async function attempt(work) {
    status.className = "note";
    try {
      await work();
    } catch (error) {
      status.className = "problem";
      setText(status, explainQuestion(error));
    }
  }
  async function open(path) {
    setText(status, "Loading…");
    entries = await get(`rentals/${id}/files`, { path });
    folder = path;
    const names = path.split("/").slice(0, -1);
    setChildren(place, ["workspace", ...names].map((name, depth) => {
      const above = names.slice(0, depth).map((part) => `${part}/`).join("");
      return button(`${name}/`, `Go to ${name}`, () => attempt(() => open(above)));
    }));
    rows.show(entries);
    setText(status, entries.length === MOST_ENTRIES ? `These are the latest ${MOST_ENTRIES} entries.` : "");
  }
  async function uploadChosen() {
    const target = folder;
    const taken = entries.map(({ name }) => name);
    const files = [...chooser.files];
    chooser.value = "";
    for (const file of files) {
      const replacing = { title: `Replace ${file.name}?`, action: "Replace", kind: "danger", startsOnBack: true, body: [], run: () => true };
      if (taken.includes(file.name) && !(await ask(replacing))) continue;
      await upload(route, target + file.name, file, (sent) => {
        if (!status.isConnected) throw new Error("The upload was stopped.");
        setText(status, `Uploading ${file.name}: ${bytes(sent)} of ${bytes(file.size)}. Closing this stops it.`);
      });
    }
    await open(target);
  }
  const chooser = h("input", { type: "file", multiple: true, onchange: () => attempt(uploadChosen) });
  const chooserField = field("Upload to this folder", chooser);
  setAttribute(chooserField, "hidden", current.state !== "ready");
  attempt(() => open(""));
  return ask({ title: `Files of ${host}`, body: [place, chooserField, status, rows] });
}
