import { NO_FILTERS, freePeriod, gpuName, listingsOf, reliabilityText } from "/js/lib/listings.js";
import { centsText, hourlyText } from "/js/lib/money.js";
import { isUnlisted, tasksOf } from "/js/lib/provider.js";
import { HOUR, MINUTE } from "/js/lib/time.js";
import { parseVariables } from "/js/rent/setup.js";
import { equal, holds, test } from "./harness.js";

const H100 = { id: "h100-sxm-80g", model: "H100", interface: "SXM", vram_mib: 81_559 };
const RTX4090 = { id: "rtx4090-24g", model: "RTX 4090", interface: "PCIe", vram_mib: 24_564 };
const network = { slot_ms: MINUTE, gpu_classes: [H100, RTX4090] };

const offer = (owner, fields = {}) => ({
  owner, state: "open", gpu_classes: [H100.id], gpus: 8, gpus_left: 8, minimum_gpus: 1, price_micros: 2_000_000,
  start_ms: 0, end_ms: 10 * HOUR, expiry_ms: 10 * HOUR, ...fields,
});
const used = (gpus, startHour, endHour) => ({ used_gpus: gpus, start_ms: startHour * HOUR, end_ms: endHour * HOUR });
const listed = (offers, filters = {}) => listingsOf(offers, network, { ...NO_FILTERS, ...filters }, 0);

test("GPUs have the names that people use", () => {
  equal([H100, RTX4090].map(gpuName), ["H100 SXM 80 GB", "RTX 4090 24 GB"]);
});

test("an offer is free in the first gap that has enough GPUs for long enough", () => {
  const busy = offer("a", { calendar: [used(8, 1, 2), used(6, 2, 3), used(8, 6, 7)] });
  equal(freePeriod(busy, 2, HOUR, 0), { startMs: 0, endMs: HOUR });
  equal(freePeriod(busy, 2, 2 * HOUR, 0), { startMs: 2 * HOUR, endMs: 6 * HOUR });
  equal(freePeriod(busy, 4, 2 * HOUR, 0), { startMs: 3 * HOUR, endMs: 6 * HOUR });
  equal(freePeriod(busy, 4, 4 * HOUR, 0), null);
});

test("a listing has the price and the figures of all its GPUs, which fit in one machine", () => {
  const offers = [offer("a", { minimum_gpus: 2, machine: { memory_mib: 1000, largest_machine_gpus: 4 } })];
  const [listing] = listed(offers);
  equal([listing.gpus, listing.maximumGPUs, listing.hourlyMicros, listing.memoryMiB], [2, 4, 4_000_000n, 2000]);
  equal(listed(offers, { gpus: 8 }), []);
});

test("interruptible hours are listed only on request, in a row of their own", () => {
  const offers = [offer("a"), offer("a", { attributes: { interruption_notice_ms: MINUTE } })];
  equal(listed(offers).map((listing) => listing.offer), [offers[0]]);
  equal(listed(offers, { interruptible: true }).length, 2);
});

test("offers that cannot be rented are not listed, and a provider's equal offers are one row", () => {
  const unrentable = [{ stale: true }, { all_or_none: true }, { state: "cancelled" }, { expiry_ms: 0 }, { gpu_classes: ["new"] }];
  equal(listed(unrentable.map((fields) => offer("a", fields))), []);
  const equalOffers = [offer("a", { start_ms: HOUR }), offer("a", { gpus: 2, gpus_left: 2 })];
  equal(listed(equalOffers).map((listing) => [listing.isFreeNow, listing.maximumGPUs]), [[true, 8]]);
});

test("each filter rules out what fails it, and a figure that is not stated fails", () => {
  const good = offer("good", { attributes: { region: "EU-FR" }, machine: { memory_mib: 64_000, disk_mib: 100_000 } });
  const poor = offer("poor", { gpu_classes: [RTX4090.id], price_micros: 3_000_000, start_ms: 8 * HOUR, gpus_left: 1 });
  const filters = {
    gpuClass: H100.id, gpus: 2, durationMs: 4 * HOUR, region: "EU", vramGB: 80, memoryGB: 64, diskGB: 100,
    maximumHourlyMicros: 2_000_000n, onlyNow: true,
  };
  equal(listed([good, poor]).length, 2);
  for (const [name, value] of Object.entries(filters)) {
    equal(listed([good, poor], { [name]: value }).map((listing) => listing.offer.owner), ["good"], name);
  }
});

test("reliability is the node's figure, unless fraud is proven", () => {
  const score = (record) => reliabilityText({ settled: 5, proofs: 0, ...record }).score;
  const records = [{}, { reliability_permille: 1000 }, { reliability_permille: 999 }, { reliability_permille: 1000, proofs: 1 }];
  equal(records.map(score), ["New", "100%", "99.9%", "Proven fraud"]);
  equal(score({ settled: 1, reliability_permille: 1000 }), "New");
});

test("amounts to pay are rounded up to cents, and prices keep a third decimal", () => {
  equal([0, 1, 10_000, 8_400_001].map(centsText), ["0.00", "0.01", "0.01", "8.41"]);
  equal([2_100_000, 346_700].map(hourlyText), ["2.10", "0.347"]);
});

test("variables are read line by line, and anything else is refused", () => {
  equal(parseVariables("A=1\n\n B_2=x=y z"), { A: "1", B_2: "x=y z" });
  let message = "";
  try {
    parseVariables("A=1\n2B=3");
  } catch (error) {
    message = error.message;
  }
  holds(message.startsWith('"2B=3" is not'), `the error is: ${message}`);
});

test("a class is unlisted unless a standing offer applies to it or it is on sale", () => {
  const week = { gpu_class: H100.id, hours: [{ on_sale: 0 }] };
  equal(["all", "4", `2 ${H100.id}`, RTX4090.id].map((gpus) => isUnlisted(week, [{ gpus }])), [false, false, false, true]);
  equal(isUnlisted({ ...week, hours: [{ on_sale: 1 }] }, []), false);
});

test("a provider's tasks name a few of many machines with the same problem", () => {
  const machines = ["a", "b", "c", "d"].map((name) => ({ name, state: "down" }));
  const tasks = tasksOf({
    status: { peers: 1, troubles: ["Confirm it."], reminders: ["Confirm it."] },
    standing: { machines, troubles: [], offers: [], classes: [] }, isPayable: true,
    leases: [{ host: "lease-1", state: "ended", problem: "slow" }],
    accounts: [{ node: "3f2a9c81ab", claimed: { received_micros: 1 } }],
  });
  equal(tasks.map(({ text }) => text), ["4 machines down: a, b, c, …", "1 renter waiting for you to confirm a payment: 3f2a9c81"]);
});
