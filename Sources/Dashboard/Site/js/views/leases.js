// My leases: the machines that I rent, with the line that opens each, and what I let to whom.

import { h, keyedRows, setAttribute, setChildren, setText } from "../core/dom.js";
import { get, getText, post } from "../core/api.js";
import { mark } from "../core/frames.js";
import { currency, now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import {
  deviceNames, inOrder, isCurrent, isOver, leaseNote, leaseState, loadText, summary, timeLeft, whatEnds,
} from "../lib/leases.js";
import { formatMicros } from "../lib/money.js";
import { machineText, providerTermsText } from "../lib/profiles.js";
import { count, plural } from "../lib/text.js";
import { span, utc } from "../lib/time.js";
import { copyLine } from "../panels/copy.js";
import { finder } from "../panels/finder.js";
import { emptyLine, onView, panel, setAmount, setID, table } from "../panels/ui.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { field, segments, word } from "../ticket/fields.js";

/** How often a row asks for the load of its GPUs: as often as a worker measures it. */
const LOAD_MS = 15_000;

export function leasesView() {
  const rented = leasesPanel("renter", "What I rent", "You rent nothing now. What you buy stands here.",
    h("p", { class: "note lead-note" }, "The line opens a shell; ", h("code", { text: "scp" }), ", ",
      h("code", { text: "rsync" }), " and editors take the same name. ", h("code", { text: "p2pnode ssh-config" }),
      " sets that up, once on each machine."));
  const let_ = leasesPanel("provider", "What I let", "You let nothing now.");
  onView("leases", ["leases"], () => {
    const roles = new Set([...state.leases?.values() ?? []].map(({ role }) => role));
    setAttribute(rented, "hidden", roles.has("provider") && !roles.has("renter"));
    setAttribute(let_, "hidden", !roles.has("provider"));
  });
  return h("div", { class: "stack" }, rented, let_);
}

/** The leases in which this node has one of the two roles. */
function leasesPanel(role, title, emptyText, ...notes) {
  const isRenter = role === "renter";
  let filter = "current";
  const find = finder(title.replace("What", "what"), () => mark("leases"), { usual: "Running first" });
  const choice = segments(title, [["current", "Current"], ["all", "All"]], filter, (value) => {
    filter = value;
    mark("leases");
  });
  const headings = [
    ["Lease", "strong"], ...(isRenter ? [["In a terminal", "use"]] : []), ["State", "state"], ["Time"], ["GPUs", "devices"],
    ["Total", "number"], [isRenter ? "Provider" : "Renter", "id"], ...(isRenter ? [["", "actions"]] : []),
  ];
  const list = table(title, headings);
  const empty = emptyLine("leases", emptyText);
  const total = h("span", { class: "note", role: "status" });
  const element = panel(title, { tools: [total, find.tools, choice] }, ...notes, h("div", { class: "scroll" }, list), empty, find.more);
  const rows = keyedRows(list.body, (lease) => lease.id, () => leaseRow(list, headings, isRenter));
  onView("leases", ["leases", "second"], () => {
    const own = inOrder([...state.leases?.values() ?? []].filter((lease) => lease.role === role));
    const current = own.filter((lease) => isCurrent(lease, now()));
    rows(find.page(filter === "current" ? current : own));
    const wanted = find.found;
    empty.update(wanted.length === 0);
    if (wanted.length === 0 && own.length > 0) {
      setText(empty, `${emptyText} ${plural(own.length, "lease is", "leases are")} over.`);
    }
    for (const note of notes) setAttribute(note, "hidden", current.length === 0);
    if (find.isSearching) setText(empty, "No lease fits the search.");
    setText(total, summary(own));
    setText(element.heading, `${title}${wanted.length ? ` (${count(wanted.length)})` : ""}`);
  });
  return element;
}

function leaseRow(list, headings, isRenter) {
  const line = list.row(headings.map(([, kind = ""]) => kind));
  const cells = [...line.cells];
  const name = cells.shift();
  const use = isRenter ? cells.shift() : null;
  const [where, time, gpus, sum, other, actions] = cells;
  const [rest, window_, amount, devices] = [h("span"), h("small"), h("span"), h("small")];
  time.append(rest, window_);
  const [stage, note, load] = [h("span"), h("small"), h("small")];
  where.append(stage, note);
  const [machine, terms] = [h("small", { class: "prose" }), h("small", { class: "prose" })];
  gpus.append(amount, devices, machine, terms, load);
  const showLoad = loadWatcher(load);
  let current = null;
  let command = "";
  const end = h("button", { type: "button", class: "danger", text: "End", onclick: () => confirmEnd(current) });
  const log = h("button", { type: "button", text: "Log", onclick: () => showLog(current) });
  const report = h("button", { type: "button", text: "Report", onclick: () => askReport(current) });
  actions?.append(log, report, end);
  line.update = (lease) => {
    current = lease;
    setID(name, lease.id, "trade");
    setText(name.firstChild, lease.host);
    setText(stage, leaseState(lease));
    setText(note, leaseNote(lease, now()));
    showLoad(lease);
    setAttribute(where, "data-state", lease.state);
    setText(rest, timeLeft(lease, now()));
    setAttribute(rest, "data-soon", lease.ends_soon);
    setText(window_, span(lease.start_ms, lease.end_ms, now()));
    setAttribute(time, "title", `${utc(lease.start_ms)} – ${utc(lease.end_ms)}`);
    setText(amount, `${count(lease.gpus)} × ${lease.gpu_class}`);
    setText(devices, deviceNames(lease.devices));
    setText(machine, `Machine: ${machineText(lease.machine)}`);
    setText(terms, lease.terms ? `Terms: ${providerTermsText(lease.terms, lease.currency)}` : "");
    setAttribute(gpus, "title", lease.devices?.map(({ id }) => id).join("\n") || null);
    setAmount(sum, lease.total_micros, lease.currency);
    setID(other, lease.counterparty);
    if (!isRenter) return;
    const wanted = lease.state === "ready" || lease.fetch_end_ms ? `ssh ${lease.host}` : "";
    if (wanted !== command) {
      command = wanted;
      setChildren(use, command ? copyLine(command) : null);
    }
    setAttribute(log, "hidden", !lease.ready_ms);
    setAttribute(log, "aria-label", `Log of ${lease.host}`);
    for (const button of [report, end]) setAttribute(button, "hidden", isOver(lease) || Boolean(lease.by_hand));
    setAttribute(report, "aria-label", `Report a problem with ${lease.host}`);
    setAttribute(end, "aria-label", `End ${lease.host}`);
  };
  return line;
}

/** Loads are asked for one at a time: a browser has few connections, and a provider may be slow to answer. */
let loading = Promise.resolve();

/** Returns a function that keeps the load of a lease in `element`, for as long as it is called. */
function loadWatcher(element) {
  let due = 0;
  return (lease) => {
    setAttribute(element, "hidden", lease.state !== "ready");
    if (lease.state !== "ready" || now() < due) return;
    due = Infinity;
    loading = loading.then(async () => {
      setText(element, await get(`leases/${lease.id}/load`).then(loadText, () => "the machine does not answer"));
      due = now() + LOAD_MS;
    });
  };
}

/** Shows what the start command writes, until the dialog is closed. */
async function showLog(lease) {
  const text = h("pre", { class: "log", tabindex: 0, role: "region", "aria-label": "Log", text: "Loading…" });
  const update = async () => {
    const log = await getText(`leases/${lease.id}/log`).catch(explainQuestion);
    const isAtEnd = text.scrollTop + text.clientHeight >= text.scrollHeight - 4;
    setText(text, log || "The start command has written nothing.");
    if (isAtEnd) text.scrollTop = text.scrollHeight;
  };
  const timer = setInterval(update, 2000);
  update();
  await ask({ title: `Log of ${lease.host}`, body: [text] });
  clearInterval(timer);
}

/** The longest note to the other party, in characters. */
const NOTE_LENGTH = 256;

/** Asks what is wrong with the machine, and tells its provider. */
function askReport(lease) {
  const note = word({ maxlength: NOTE_LENGTH, required: true });
  return ask({
    title: `What is wrong with ${lease.host}?`, action: "Report",
    body: [field("For the provider", note, "The lease goes on.")],
    run: () => post(`leases/${lease.id}/report`, { note: note.value.trim() }),
  });
}

/** Asks whether to end `lease`, and ends it. */
function confirmEnd(lease) {
  const note = word({ maxlength: NOTE_LENGTH });
  return ask({
    title: `End ${lease.host}?`, action: "End lease", kind: "danger",
    body: [
      facts([
        ["Given back", whatEnds(lease, now()), "strong"],
        lease.early_end === "used" && ["Cost", "only the time used, once the lease has started"],
        lease.early_end !== "used" && !lease.problem && ["Its price stays", `${formatMicros(lease.total_micros)} ${lease.currency ?? currency()}`],
      ]),
      h("p", { text: "What runs on the machine is stopped, and wiped. /workspace can be fetched for an hour." }),
      field("Why, for the provider", note, "May be empty."),
    ],
    run: async () => {
      const answer = await post(`leases/${lease.id}/end`, note.value.trim() ? { note: note.value.trim() } : {});
      refresh("leases");
      return answer;
    },
  });
}
