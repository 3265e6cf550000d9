// The network: this node beside its peers, and the proofs of fraud.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { RECORD_CAUTION } from "../lib/profiles.js";
import { count, plural, shortID, words } from "../lib/text.js";
import { duration, moment, utc } from "../lib/time.js";
import { download, emptyLine, onView, panel, setID, setMoment, table } from "../panels/ui.js";

/** How a peer's book compares with this node's, in words. */
export function agreement(peer, status) {
  if (peer.agrees === true) return { kind: "same", text: "same book" };
  if (peer.agrees === false) return { kind: "differs", text: "different book from the same entries" };
  if (peer.book_digest === undefined) return { kind: "unknown", text: "not known yet" };
  const behind = (status?.entries ?? 0) - (peer.entries ?? 0);
  if (behind === 0) return { kind: "catching", text: "one entry apart" };
  return { kind: "catching", text: behind > 0 ? "catching up" : "ahead of this node" };
}

/** By how many entries a peer is behind, in words. */
export function lag(peer, status) {
  if (peer.entries === undefined || !status) return "–";
  const behind = status.entries - peer.entries;
  return behind === 0 ? "none" : behind > 0 ? `${plural(behind, "entry", "entries")} behind`
    : `${plural(-behind, "entry", "entries")} ahead`;
}

/** A digest in groups of four digits, which are easier to compare. */
export const digestText = (digest) => (digest ? digest.slice(0, 24).replace(/(.{4})(?=.)/g, "$1 ") : "–");

export function networkView() {
  return h("div", { class: "stack" }, peersPanel(), proofsPanel());
}

function peersPanel() {
  const list = table("Peers", [
    ["Node", "id"], ["Book"], ["Book digest", "digest"], ["Lag"], ["Entries", "number"], ["Round trip", "number"],
    ["Address"], ["Direction"], ["Connected"], ["Trades settled", "number"], ["Failed to deliver", "number"],
  ]);
  const verdict = h("p", { class: "agreement", role: "status" });
  const empty = emptyLine("peers", "This node has no peers, so it cannot see other nodes' orders.");
  const element = panel("Peers", {}, verdict, h("div", { class: "scroll" }, list), empty,
    h("p", { class: "note lead-note", text: RECORD_CAUTION }));
  const rows = keyedRows(list.body, (peer) => peer.node, () => {
    const line = list.row(["id", "agreement", "digest", "", "number", "number", "", "", "", "number", "number"]);
    const [id, book, digest, behind, entries, trip, address, direction, since, settled, failed] = line.cells;
    line.update = (peer) => {
      setID(id, peer.node);
      setText(digest, digestText(peer.book_digest));
      setAttribute(digest, "title", peer.book_digest ?? null);
      setText(entries, peer.entries === undefined ? "–" : count(peer.entries));
      setAttribute(line, "data-self", Boolean(peer.isSelf));
      const { kind, text } = peer.isSelf ? { kind: "self", text: "this node" } : agreement(peer, state.status);
      setText(book, text);
      setAttribute(book, "data-kind", kind);
      setAttribute(line, "data-kind", kind);
      setText(behind, peer.isSelf ? "" : lag(peer, state.status));
      setAttribute(behind, "title", peer.isSelf ? null : "Based on the peer's last report, a few seconds ago");
      setText(trip, peer.round_trip_ms === undefined ? (peer.isSelf ? "" : "–") : `${peer.round_trip_ms} ms`);
      setText(address, peer.relay ? `via ${peer.address}` : peer.address ?? "");
      setText(direction, peer.direction ?? "");
      setText(since, peer.connected_ms === undefined ? "" : duration(peer.connected_ms));
      setText(settled, peer.record ? count(peer.record.settled) : "");
      setText(failed, peer.record ? count(peer.record.broken_leases ?? 0) : "");
    };
    return line;
  });
  onView("network", ["peers", "status"], () => {
    const { status } = state;
    const self = status ? [{ node: status.node, isSelf: true, book_digest: status.book_digest,
      entries: status.entries, address: status.listen }] : [];
    rows([...self, ...state.peers]);
    const different = state.peers.filter((peer) => peer.agrees === false).length;
    const same = state.peers.filter((peer) => peer.agrees === true).length;
    setText(verdict, state.peers.length === 0 ? "" : different > 0
      ? `${plural(different, "peer")} built a different order book from the same entries. One of the two nodes is faulty.`
      : same === state.peers.length ? "All peers have the same order book as this node."
        : `${same} of ${plural(state.peers.length, "peer")} have the same order book. The others are still syncing.`);
    setAttribute(verdict, "data-kind", different > 0 ? "differs" : same === state.peers.length ? "same" : "catching");
    empty.update(state.peers.length === 0);
    setText(element.heading, `Peers (${count(state.peers.length)})`);
  });
  return element;
}

function proofsPanel() {
  const list = table("Proofs of fraud", [
    ["Author", "id"], ["Kind"], ["Void from entry", "number"], ["When"], ["Entries", "number"], ["", "actions"],
  ]);
  const empty = emptyLine("proofs", "No fraud has been detected.");
  const element = panel("Proofs of fraud", {},
    h("p", { class: "note lead-note",
      text: "A proof shows that a node signed something that no honest node would, such as two conflicting entries. "
        + "Every node checks these proofs. To check one offline, run p2pnode verify FILE." }),
    h("div", { class: "scroll" }, list), empty);
  const rows = keyedRows(list.body, (proof) => proof.decoded.author, () => {
    const line = list.row(["id", "", "number", "", "number", "actions"]);
    const [author, kind, sequence, when, entries, actions] = line.cells;
    let current = null;
    actions.append(h("button",
      { type: "button", text: "Download",
      onclick: () => download(`proof-${shortID(current.decoded.author, 12)}.json`, current) }));
    line.update = (proof) => {
      current = proof;
      const { decoded } = proof;
      setID(author, decoded.author);
      setText(kind, decoded.kind === "fork" ? "fork: two entries with the same sequence number" : words(decoded.kind));
      setText(sequence, count(decoded.sequence));
      setMoment(when, decoded.time_ms, moment(decoded.time_ms, now()));
      setAttribute(when, "title", utc(decoded.time_ms));
      setText(entries, count(decoded.entries));
    };
    return line;
  });
  onView("network", ["proofs"], () => {
    rows(state.proofs);
    empty.update(state.proofs.length === 0);
    setText(element.heading, `Proofs of fraud${state.proofs.length ? ` (${state.proofs.length})` : ""}`);
    setAttribute(element, "data-alert", state.proofs.length > 0);
  });
  return element;
}
