// Receipts: search, verify, download.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { post } from "../core/api.js";
import { mark } from "../core/frames.js";
import { now, state } from "../core/state.js";
import { fetchWhole } from "../core/sync.js";
import { batches, matches } from "../lib/receipts.js";
import { count, plural, shortID } from "../lib/text.js";
import { span, utc } from "../lib/time.js";
import { finder } from "../panels/finder.js";
import { download, emptyLine, onView, panel, price, setAmount, setID, setMoment, table } from "../panels/ui.js";
import { explainQuestion } from "../ticket/dialog.js";

/** The size of a request to verify: far below the allowed 4 MiB, so that progress shows early. */
const BATCH_BYTES = 500_000;

/** Verdicts by trade: `{text, valid}`. */
const verdicts = new Map();

async function verify(receipts, note) {
  let [valid, invalid] = [0, 0];
  try {
    for (const batch of batches(receipts, BATCH_BYTES)) {
      const answers = await post("verify", batch);
      answers.forEach((verdict, index) => {
        if (verdict.valid) valid += 1;
        else invalid += 1;
        const handover = (verdict.handovers ?? []).map(({ key }) =>
          `; key ${shortID(key)} has since been replaced`).join("");
        verdicts.set(batch[index].decoded.trade, {
          valid: verdict.valid, text: verdict.valid ? `valid${handover}` : verdict.error ?? "not valid",
        });
      });
      setText(note, `${plural(valid, "receipt")} valid${invalid ? `, ${count(invalid)} not valid` : ""}.`);
      setAttribute(note, "data-failed", invalid > 0);
      mark("receipts");
    }
  } catch (error) {
    setText(note, `Could not verify: ${explainQuestion(error)}`);
    setAttribute(note, "data-failed", true);
  }
}

export function receiptsView() {
  const find = finder("receipts", () => mark("receipts"), { topic: "receipts", matches, terms: (receipt) => receipt.decoded });
  const allFound = async () => {
    await fetchWhole("receipts");
    draw();
    return find.found;
  };
  const note = h("p", { class: "verify-note", role: "status" });
  const verifyAll = h("button", { type: "button", text: "Verify all", onclick: async () => verify(await allFound(), note) });
  const downloadAll = h("button",
    { type: "button", text: "Download all", onclick: async () => download("receipts.json", await allFound()) });
  const list = table("Receipts", [
    ["Trade", "id"], ["Accepted"], ["Class"], ["GPUs", "number"], ["Lease"], ["Price", "number"], ["Total", "number"],
    ["Provider", "id"], ["Buyer", "id"], ["Verification"], ["", "actions"],
  ]);
  const empty = emptyLine("receipts", "No receipts yet. You get one for each settled trade.");
  const element = panel("Receipts", { tools: [find.tools, verifyAll, downloadAll] },
    h("p", { class: "note lead-note",
      text: "A receipt is the record of a trade, signed by both sides. Anyone can check it offline with p2pnode verify FILE." }),
    note, h("div", { class: "scroll" }, list), empty, find.more);
  const rows = keyedRows(list.body, (receipt) => receipt.decoded.trade, () => {
    const line = list.row(["id", "", "", "number", "", "number", "number", "id", "id", "verdict", "actions"]);
    const [id, when, grade, gpus, lease, at, total, provider, buyer, verdict, actions] = line.cells;
    let current = null;
    actions.append(
      h("button", { type: "button", text: "Verify", onclick: () => verify([current], note) }),
      h("button", { type: "button", text: "Download",
        onclick: () => download(`receipt-${shortID(current.decoded.trade, 12)}.json`, current) }));
    line.update = (receipt) => {
      current = receipt;
      const { decoded } = receipt;
      setID(id, decoded.trade, "trade");
      setMoment(when, decoded.accepted_ms);
      setText(grade, decoded.gpu_class);
      setText(gpus, count(decoded.gpus));
      setText(lease, span(decoded.start_ms, decoded.end_ms, now()));
      setAttribute(lease, "title", `${utc(decoded.start_ms)} – ${utc(decoded.end_ms)}`);
      setText(at, price(decoded.price_micros));
      setAmount(total, decoded.total_micros, decoded.currency);
      setID(provider, decoded.provider);
      setID(buyer, decoded.buyer);
      const known = verdicts.get(decoded.trade);
      setText(verdict, known?.text ?? "–");
      setAttribute(verdict, "data-valid", known ? String(known.valid) : null);
    };
    return line;
  });
  function draw() {
    const all = state.receipts
      .toSorted((a, b) => b.decoded.accepted_ms - a.decoded.accepted_ms || (a.decoded.trade < b.decoded.trade ? -1 : 1));
    rows(find.page(all));
    empty.update(find.found.length === 0);
    if (state.receipts.length > 0 && find.found.length === 0) setText(empty, "No receipts match your search.");
    setAttribute(verifyAll, "disabled", find.found.length === 0);
    setAttribute(downloadAll, "disabled", find.found.length === 0);
    setText(verifyAll, find.isSearching ? "Verify matching" : "Verify all");
    setText(downloadAll, find.isSearching ? "Download matching" : "Download all");
    setText(element.heading, `Receipts${find.note}`);
  }
  onView("receipts", ["receipts", "network"], draw);
  return h("div", { class: "stack" }, element);
}
