import { machineText, mebibytesOf, offerFacts, providerTermsText, recordText, sizeText } from "/js/lib/profiles.js";
import { termsOf } from "/js/lib/terms.js";
import { blank, toRequest } from "/js/ticket/draft.js";
import { quoteDetails } from "/js/ticket/quote.js";
import { equal, holds, test } from "./harness.js";

const machine = {
  gpus: 2, millicores: 15_500, memory_mib: 122_071, download_mbps: 1000, cuda: "12.8", images: [],
  measured: ["cores", "memory", "cuda"],
};
const terms = { requires_cover: true, credit_micros: 0, early_end: "time_used", payments: ["bank", "token"] };
const network = { lot_gpus: 1, price_tick_micros: 10_000, slot_ms: 3_600_000, currency: "USD" };
const draft = { ...blank, gpuClass: "h100", gpus: "2", price: "2", length: "1" };

test("a machine says which figures are measured, and a missing one is unknown", () => {
  equal(machineText(machine), "15.5 cores, 128 GB RAM, CUDA 12.8 (measured); 1000 Mbit/s down (declared)");
  equal(offerFacts({}, "USD"), [["Per GPU", "unknown"], ["Terms", "unknown"]]);
  equal(providerTermsText(terms, "USD"),
    "no credit; the whole lease must be covered by credit or paid in advance; billed by use if ended early; accepts bank, token");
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
    machine: { ...machine, driver: "<img src=x>" }, provider_record: { settled: 1, broken_leases: 1 },
  };
  const element = document.createElement("div");
  element.append(...quoteDetails({ available: "all", gpus: 2, currency: "USD", cheapest: { ...piece, pieces: [piece] } }));
  for (const words of ["128 GB RAM", "driver <img src=x>", "no credit", "failed to deliver 1 lease"]) {
    holds(element.textContent.includes(words), `${words} is missing in: ${element.textContent}`);
  }
  equal(element.querySelectorAll("img").length, 0, "the number of images");
});
