// The node: its feed, its queues, its rates, its disk.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { spark } from "../charts/spark.js";
import { bytes, count, plural, words } from "../lib/text.js";
import { clockWithSeconds, duration, utc } from "../lib/time.js";
import { onView, panel } from "../panels/ui.js";

const backupAge = ({ backup, time_ms: now }) =>
  backup.time_ms ? `${duration(Math.max(1000, now - backup.time_ms))} ago` : "none; set backup_folder in config.yaml";

/** The used part of a limit, from 0 to 1; null without a limit. */
export const load = ({ length, bound }) => (bound ? Math.min(1, length / bound) : null);

/** The rows of a status: `[term, value, title]`. */
function factsOf(status) {
  const pruned = status.pruned_entries ? `, ${count(status.pruned_entries)} of them pruned` : "";
  const newKeys = status.new_keys;
  return {
    feed: [
      ["This node's feed", `entry ${count(status.own_sequence)}`],
      ["Known feeds", count(status.feeds)],
      ["Entries", `${count(status.entries)}${pruned}`],
      ["Frozen feeds", count(status.frozen_feeds)],
      ["New keys", newKeys
        ? `${count(newKeys.keys)}, using ${bytes(newKeys.used_bytes)} of ${bytes(newKeys.allowance_bytes)}`
        : "not reported"],
      ["Book digest", status.book_digest?.slice(0, 24).replace(/(.{4})(?=.)/g, "$1 ") ?? "being computed", status.book_digest],
      ["Book time", clockWithSeconds(status.book_time_ms), utc(status.book_time_ms)],
      ["Open orders in the book", count(status.orders)],
      ["Trades settled", `${count(status.trades)}, ${count(status.own_trades)} of them yours`],
      ["Pending trades", count(status.undecided)],
    ],
    node: [
      ["State", status.state],
      ["Version", status.version],
      ["Uptime", duration(status.uptime_ms)],
      ...(status.backup ? [["Last backup", backupAge(status), status.backup.path]] : []),
      ["Listens on", status.listen ?? "nothing (outgoing connections only)"],
      ["Peers", count(status.peers)],
      ["Node ID", status.node.slice(0, 24).replace(/(.{4})(?=.)/g, "$1 "), status.node],
      ["Market ID", status.network.slice(0, 24).replace(/(.{4})(?=.)/g, "$1 "), status.network],
      ["Replaces", (status.predecessors ?? []).length ? plural(status.predecessors.length, "earlier key")
        : "no earlier key"],
    ],
    disk: [
      ["Store", status.disk ? bytes(status.disk.store_bytes) : "not reported"],
      ["Free disk space", status.disk?.free_bytes !== undefined ? bytes(status.disk.free_bytes) : "not reported"],
      ["Memory", status.resident_bytes !== undefined ? bytes(status.resident_bytes) : "not reported"],
    ],
  };
}

export function nodeView() {
  const lists = Object.fromEntries(["node", "feed", "disk"].map((name) => [name, factList()]));
  const rates = h("div", { class: "rates" });
  const rateRows = keyedRows(rates, (rate) => rate.name, ({ name }) => {
    const value = h("b");
    const picture = spark(words(name));
    const line = h("div", { class: "rate" }, h("span", { text: words(name.replace(/_per_second$/, "")) }), picture,
      value);
    line.update = ({ values }) => {
      const last = values.at(-1);
      setText(value, `${last >= 100 ? count(Math.round(last)) : Math.round(last * 10) / 10} /s`);
      picture.update(values);
    };
    return line;
  });
  const queues = h("div", { class: "queues" });
  const queueRows = keyedRows(queues, (queue) => queue.name, ({ name }) => {
    const meter = h("meter",
      { min: 0, max: 1, low: 0.5, high: 0.8, optimum: 0, "aria-label": `${words(name)} usage` });
    const value = h("b");
    const note = h("span", { class: "note" });
    const line = h("div", { class: "queue" }, h("span", { text: words(name) }), meter, value, note);
    // The name of a queue says when its length is in bytes.
    const amount = /bytes/.test(name) ? bytes : count;
    line.update = (queue) => {
      const share = load(queue);
      setAttribute(meter, "hidden", share === null);
      setAttribute(meter, "value", share?.toFixed(3) ?? 0);
      setText(value, amount(queue.length));
      setText(note, [queue.bound ? `of ${amount(queue.bound)}` : "", queue.dropped ? `${count(queue.dropped)} dropped`
        : ""].filter(Boolean).join(", "));
      setAttribute(note, "data-failed", Boolean(queue.dropped));
    };
    return line;
  });
  const noQueues = h("p", { class: "empty-line", text: "This node reports no queues." });
  const noRates = h("p", { class: "empty-line", text: "This node reports no rates." });
  onView("node", ["status", "network"], () => {
    const { status } = state;
    if (!status) return;
    const facts = factsOf(status);
    for (const [name, list] of Object.entries(lists)) list.update(facts[name]);
    const names = Object.keys(status.rates ?? {}).sort();
    rateRows(names.map((name) => ({ name, values: state.history.map((past) => past.rates?.[name] ?? 0) })));
    setAttribute(noRates, "hidden", names.length > 0);
    queueRows(status.queues ?? []);
    setAttribute(noQueues, "hidden", (status.queues ?? []).length > 0);
  });
  return h("div", { class: "node-grid" },
    panel("Node", {}, lists.node.element), panel("Feed and book", {}, lists.feed.element),
    h("div", { class: "stack" }, panel("Rates", {}, rates, noRates), panel("Disk and memory", {}, lists.disk.element)),
    panel("Queues", {}, queues, noQueues));
}

const DIGESTS = new Set(["Book digest", "Node ID", "Market ID"]);

function factList() {
  const element = h("dl", { class: "facts wide" });
  const rows = keyedRows(element, ([term]) => term, ([term]) => {
    const value = h("dd", { class: DIGESTS.has(term) ? "digest" : "" });
    const line = h("div", {}, h("dt", { text: term }), value);
    line.update = ([, text, title]) => {
      setText(value, text);
      setAttribute(value, "title", title ?? null);
    };
    return line;
  });
  return { element, update: rows };
}

