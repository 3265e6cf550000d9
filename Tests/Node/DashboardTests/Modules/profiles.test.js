import { machineOf, mebibytesOf, offerFacts, recordText, sizeText } from "/js/lib/profiles.js";
import { termsOf } from "/js/lib/terms.js";
import { blank, toRequest } from "/js/ticket/draft.js";
import { quoteDetails } from "/js/ticket/quote.js";
import { equal, holds, test } from "./harness.js";

const machine = { gpus: 2, images: [], text: "128 GB RAM, driver <img src=x> (measured)" };
const terms = { text: "no credit; accepts bank" };
const network = { lot_gpus: 1, price_tick_micros: 10_000, slot_ms: 3_600_000, currency: "USD" };
const draft = { ...blank, gpuClass: "h100", gpus: "2", price: "2", length: "1" };

test("an offer shows the machine of its class as the node words it, or that none is stated", () => {
  const profile = { machines: [{ gpu_class: "a100", machine: {} }, { gpu_class: "h100", machine }] };
  equal(offerFacts(machineOf({ gpu_classes: ["h100"] }, profile), terms), [["Per GPU", machine.text], ["Terms", terms.text]]);
  equal(offerFacts(), [["Per GPU", "not stated"], ["Terms", "not stated"]]);
});

test("requiring the size that is shown finds the machine", () => {
  for (const mebibytes of [9537, 61_035, 61_036, 1_048_576]) {
    holds(mebibytesOf(Number.parseInt(sizeText(mebibytes), 10)) <= mebibytes, `${mebibytes} MiB`);
  }
});

test("a record shows broken leases as failures to deliver, and no lost races", () => {
  equal(recordText({ settled: 3, failed: 7, broken_leases: 0 }), "3 trades settled");
  equal(recordText({ settled: 1, failed: 2, broken_leases: 1, expiries: 2 }),
    "failed to deliver 1 lease, 1 trade settled, 2 proposals unanswered");
});

test("the ticket requires figures, and says that the list of providers is fixed", () => {
  const { request, errors } = toRequest({ ...draft, atLeast: { cores: "16", ram: "64g" }, measuredOnly: true }, network, 0);
  equal(errors, {});
  equal(request.requirements, { at_least: { cores: "16", ram: "64g" }, probed_only: true });
  const { Machine: text } = Object.fromEntries(termsOf({ ...request, start_ms: 0, end_ms: 7_200_000 }, network, 0));
  holds(text.startsWith("at least cores 16, ram 64g") && text.includes("even if others appear later"), text);
});

test("a quote shows each piece's machine and terms as text", () => {
  const piece = {
    provider: "ab".repeat(32), gpus: 2, start_ms: 0, end_ms: 1, price_micros: 1, total_micros: 1, terms,
    machine, provider_record: { settled: 1, broken_leases: 1 },
    account: { credit: {}, text: { credit: ["Your limit is 5."], balance: "You are even.", conduct: "1 kept." } },
  };
  const element = document.createElement("div");
  element.append(...quoteDetails({ available: "all", gpus: 2, currency: "USD", cheapest: { ...piece, pieces: [piece] } }));
  for (const words of ["128 GB RAM", "driver <img src=x>", "no credit", "failed to deliver 1 lease", "is 5. You are even. 1 kept."]) {
    holds(element.textContent.includes(words), `${words} is missing in: ${element.textContent}`);
  }
  equal(element.querySelectorAll("img").length, 0, "the number of images");
});
