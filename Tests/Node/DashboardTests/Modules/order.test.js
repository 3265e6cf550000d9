import { outcomeOf } from "/js/lib/outcome.js";
import { inSlots } from "/js/lib/slots.js";
import { termsOf } from "/js/lib/terms.js";
import { atOnce, earnings, remainder } from "/js/lib/worth.js";
import { equal, generator, holds, test } from "./harness.js";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NOON = Date.UTC(2026, 10, 26, 11);
const network = { slot_ms: HOUR, price_tick_micros: 10_000, currency: "USD" };
const bid = { side: "bid", gpu_classes: ["h100"], gpus: 4, price_micros: 2_400_000n, duration_ms: 3 * HOUR };
const offer = { side: "offer", gpu_classes: ["h100"], gpus: 8, price_micros: 210_000n, duration_ms: 24 * HOUR };

test("a run is rounded up to slots, its start to the next one, its end to the last whole one", () => {
  const found = inSlots({ ...bid, duration_ms: 40 * MINUTE, end_ms: NOON + 5.5 * HOUR }, HOUR, NOON + 1);
  equal([found.duration_ms, found.start_ms - NOON, found.end_ms - NOON], [HOUR, HOUR, 5 * HOUR]);
  const open = inSlots({ ...bid, duration_ms: 30 * HOUR, start_ms: NOON - HOUR }, HOUR, NOON);
  equal([open.start_ms - NOON, open.end_ms - NOON], [0, 30 * HOUR]);
  const sold = inSlots({ ...offer, duration_ms: 90 * MINUTE, start_ms: NOON }, HOUR, NOON);
  equal([sold.start_ms - NOON, sold.end_ms - NOON, sold.duration_ms], [0, 2 * HOUR, undefined]);
});

const resting = (price, gpus, hours, more = {}) => ({
  side: "bid", price_micros: price, gpus, gpus_left: gpus, minimum_gpus: gpus, duration_ms: hours * HOUR, start_ms: NOON,
  end_ms: NOON + 48 * HOUR, own: false, stale: false, ...more,
});

test("an offer earns what bids in the book pay, and its own price for the rest", () => {
  const placed = inSlots(offer, HOUR, NOON);
  const most = (bids, more = {}) => Number(earnings({ ...placed, ...more }, bids).most) / 1e6;
  equal(most([]), 40.32);
  const bids = [resting(2_000_000, 8, 20), resting(1_000_000, 2, 4), resting(200_000, 8, 4)];
  // 160 GPU-hours at 2.00 and 8 at 1.00; the other 24 at its own 0.21.
  equal(most(bids), 333.04);
  equal(most(bids, { post_only: true }), 40.32);
  equal(most(bids, { time_in_force: "ioc" }), 328);
  equal(most(bids, { time_in_force: "fok" }), 0);
  equal(most([resting(2_000_000, 8, 24)], { time_in_force: "fok" }), 384);
  equal(most([resting(2_000_000, 8, 20, { stale: true }), resting(2_000_000, 8, 20, { own: true }),
    resting(2_000_000, 9, 1), resting(2_000_000, 8, 20, { end_ms: NOON + 19 * HOUR })]), 40.32);
  equal(most([resting(2_000_000, 8, 20, { minimum_gpus: 1 })], { minimum_ms: 21 * HOUR }), 40.32);
});

test("an offer never earns more than the model's bound, however its bids are packed", () => {
  const random = generator(11);
  const upTo = (limit) => 1 + Math.floor(random() * limit);
  for (let round = 0; round < 300; round += 1) {
    const placed = { ...offer, gpus: upTo(8), price_micros: BigInt(upTo(20)), start_ms: NOON, end_ms: NOON + 12 * HOUR };
    const bids = Array.from({ length: 8 }, () => resting(upTo(40), upTo(8), upTo(12)))
      .sort((a, b) => b.price_micros - a.price_micros);
    // Each bid in its turn gets the earliest hours in which its GPUs are free, as in the book.
    const free = Array(12).fill(placed.gpus);
    let earned = 0;
    for (const one of bids.filter((each) => each.price_micros >= placed.price_micros)) {
      const length = one.duration_ms / HOUR;
      const start = free.findIndex((_, at) => at + length <= 12 && free.slice(at, at + length).every((left) => left >= one.gpus));
      if (start < 0) continue;
      for (let at = start; at < start + length; at += 1) free[at] -= one.gpus;
      earned += one.gpus * length * one.price_micros;
    }
    earned += free.reduce((sum, left) => sum + left, 0) * Number(placed.price_micros);
    const { asked, most } = earnings(placed, bids);
    holds(asked <= most && earned <= Number(most), `round ${round}: earned ${earned}, bound ${most}`);
  }
});

test("an immediate bid takes of each offer once", () => {
  const piece = (offer, gpus, hour) => ({ offer, gpus, start_ms: hour, end_ms: hour + 2, total_micros: gpus * 10 });
  const quote = (...pieces) => ({ gpus: 9, available: "all", cheapest: { gpus: 9, pieces } });
  const { available, cheapest } = atOnce(quote(piece("a", 2, 1), piece("b", 4, 0), piece("a", 3, 5)));
  equal([available, cheapest.gpus, cheapest.total_micros, cheapest.start_ms, cheapest.end_ms], ["part", 6, 60n, 0, 3]);
  equal(atOnce(quote(piece("a", 4, 1), piece("b", 5, 0))).available, "all");
  equal(atOnce({ available: "none" }), { available: "none" });
});

test("the value of an order counts what can still be traded", () => {
  equal(remainder({ side: "bid", price_micros: 2_000_000, gpus_left: 2, duration_ms: HOUR }), 4_000_000n);
  equal(remainder({ side: "offer", price_micros: 2_000_000, gpu_seconds_left: 7200 }), 4_000_000n);
});

const terms = (request) => Object.fromEntries(termsOf(inSlots(request, HOUR, NOON), network, NOON));

test("every term of a bid is listed", () => {
  equal(terms({
    ...bid, gpu_classes: ["h100", "a100"], split: true, time_in_force: "gtt", expiry_ms: NOON + HOUR, post_only: true,
    requirements: {
      regions: ["EU"], interconnect: "nvlink", minimum_vram_mib: 81_920, maximum_watts_per_gpu: 700,
      maximum_gco2_per_kwh: 50, minimum_settled_trades: 5, maximum_failure_percent: 0,
    },
  }), {
    GPUs: "4 × h100", "Also accepts": "a100", Duration: "3 h", Within: "12:00 – Fri 27 Nov 12:00",
    Limit: "2.40 USD per GPU-hour or less", Splitting: "from several providers, all for the same hours, 1 GPU or more from each",
    Valid: "until 13:00, unless it is filled or cancelled earlier",
    "Post only": "rejected if it would trade immediately", Region: "EU", Interconnect: "NVLink",
    VRAM: "80 GiB per GPU or more", Power: "700 W per GPU or less", Carbon: "50 g of CO2 per kWh or less",
    Provider: "at least 5 settled trades, at most 0% of trades declined, unanswered or broken",
  });
});

test("every term of an offer is listed", () => {
  equal(terms({
    ...offer, minimum_gpus: 2, minimum_ms: 2 * HOUR,
    attributes: { region: "EU-FR", interconnect: "pcie", watts_per_gpu: 350, gco2_per_kwh: 20, probed: ["watts"] },
  }), {
    GPUs: "8 × h100", Window: "12:00 – Fri 27 Nov 12:00 (1 d)", Price: "0.21 USD per GPU-hour or more",
    Splitting: "each buyer takes at least 2 GPUs for at least 2 h",
    Valid: "until Fri 27 Nov 12:00, unless it is sold out or cancelled earlier", Region: "EU-FR", Interconnect: "PCIe",
    Power: "350 W per GPU (measured)", Carbon: "20 g of CO2 per kWh",
  });
});

test("immediate orders say what they do", () => {
  equal(terms({ ...bid, time_in_force: "ioc" }).Valid,
    "immediate or cancel: it buys what it can now and cancels the remainder");
  equal(terms({ ...bid, time_in_force: "fok" }).Valid, "fill or kill: it buys everything now or is cancelled");
  equal(terms({ ...offer, time_in_force: "fok" }).Splitting, "one buyer must take all GPUs for the whole window");
});

test("what has become of an order is told", () => {
  const order = { ...inSlots(bid, HOUR, NOON), id: "b", state: "open", time_in_force: "gtc", expiry_ms: NOON + HOUR };
  const trade = { bid: "b", offer: "o", gpus: 2, start_ms: NOON, end_ms: NOON + HOUR, total_micros: 4_200_000 };
  const told = (change, ...trades) => {
    const { title, sentences } = outcomeOf({ ...order, ...change }, trades, "USD", NOON);
    return [title, ...sentences];
  };
  const [proposed, settled] = [{ ...trade, state: "proposed" }, { ...trade, state: "settled" }];
  equal(told({}), ["The bid is open", "The bid stays open until 13:00."]);
  equal(told({ state: "reserved" }, proposed, { ...settled, bid: "other" }),
    ["Buying…", "2 GPUs: waiting for the provider to sign."]);
  equal(told({ state: "filled" }, settled, settled), ["Bought 4 GPUs for 8.40 USD"]);
  equal(told({}, settled), ["Bought 2 GPUs for 4.20 USD", "The remainder stays open until 13:00."]);
  equal(told({ time_in_force: "ioc" }), ["Buying…"]);
  equal(told({ time_in_force: "ioc", state: "cancelled" }, settled), ["Bought 2 GPUs for 4.20 USD", "The remainder is cancelled."]);
  equal(told({ time_in_force: "fok", state: "cancelled" }), ["Nothing bought",
    "Nothing could be bought immediately on these terms, so the bid was cancelled."]);
  equal(told({ side: "offer", id: "o", state: "filled" }, settled), ["Sold 2 GPU-hours for 4.20 USD"]);
});
