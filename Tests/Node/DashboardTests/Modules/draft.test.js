import { blank, parseCount, parseLength, quoteOfOrder, toQuote, toRequest as read } from "/js/ticket/draft.js";
import { equal, test } from "./harness.js";

const network = { lot_gpus: 2, price_tick_micros: 100, slot_ms: 60_000 };
const toRequest = (draft) => read(draft, network, 0);
const bid = { ...blank, side: "bid", gpuClass: "h100", gpus: "4", price: "2.40", length: "3" };
const offer = { ...blank, side: "offer", gpuClass: "h100", gpus: "8", price: "2.10", length: "12" };

test("a bid with only the required fields has only those in its request", () => {
  const { request, errors } = toRequest(bid);
  equal(errors, {});
  equal(request, { side: "bid", gpu_classes: ["h100"], gpus: 4, price_micros: 2_400_000n, duration_ms: 10_800_000 });
});

test("an offer with all fields has all of them in its request", () => {
  const { request, errors } = toRequest({
    ...offer, start: 1000, minimumGpus: "2", minimumLength: "1", region: " eu-fr ", interconnect: "nvlink",
      watts: "700", carbon: "120",
    timeInForce: "gtt", expiry: 5000, postOnly: true,
  });
  equal(errors, {});
  equal(request, {
    side: "offer", gpu_classes: ["h100"], gpus: 8, price_micros: 2_100_000n, duration_ms: 43_200_000, start_ms: 1000,
      minimum_gpus: 2,
    time_in_force: "gtt", expiry_ms: 5000, post_only: true,
    attributes: { region: "EU-FR", interconnect: "nvlink", watts_per_gpu: 700, gco2_per_kwh: 120 },
      minimum_ms: 3_600_000,
  });
});

test("a bid's demands become requirements", () => {
  const { request } = toRequest({
    ...bid, accepts: ["a100", "h100"], region: "eu, na-us", vramGiB: "80", trades: "5", failures: "2", split: true,
      end: 1e12, allOrNone: true,
  });
  equal(request.gpu_classes, ["h100", "a100"]);
  equal(request.requirements,
    { regions: ["EU", "NA-US"], minimum_vram_mib: 81_920, minimum_settled_trades: 5, maximum_failure_percent: 2 });
  equal([request.split, request.all_or_none, request.end_ms], [true, true, 1e12]);
  equal(toRequest({ ...bid, accepts: ["a100", "any"] }).request.gpu_classes, ["any"]);
  equal(toQuote(request).side, undefined);
  equal(toQuote({ gpus: 1, time_in_force: "fok" }), { gpus: 1, all_or_none: true });
});

test("errors belong to their fields", () => {
  const fields = (draft) => Object.keys(toRequest({ ...bid, ...draft }).errors);
  equal(fields({ gpus: "0" }), ["gpus"]);
  equal(fields({ gpus: "3" }), ["gpus"]);
  equal(fields({ gpus: "1.5" }), ["gpus"]);
  equal(fields({ price: "" }), ["price"]);
  equal(fields({ price: "2.10005" }), ["price"]);
  equal(fields({ length: "three" }), ["length"]);
  equal(fields({ start: 0, end: 1000 }), ["end"]);
  // The window has three hours, but not three hours of whole slots.
  equal(fields({ end: 3 * 3_600_000 }), []);
  equal(fields({ end: 3 * 3_600_000, start: 1 }), ["end"]);
  equal(fields({ timeInForce: "gtt" }), ["expiry"]);
  equal(fields({ failures: "101" }), ["failures"]);
  equal(fields({ minimumGpus: "x" }), ["minimumGpus"]);
});

test("counts and lengths are read strictly", () => {
  equal([parseCount("8"), parseCount(" 8 "), parseCount("-8"), parseCount("8e1"), parseCount("")],
    [8, 8, null, null, null]);
  equal([parseLength("1.5", 60_000), parseLength("0", 60_000), parseLength("1,5", 60_000)], [90_000, null, null]);
});

test("an amended bid is priced with what is left of it", () => {
  const order = {
    side: "bid", gpu_classes: ["h100"], gpus: 8, gpus_left: 6, duration_ms: 1000, price_micros: 5, all_or_none: false,
    minimum_gpus: 2, start_ms: 0, end_ms: 9e12,
  };
  equal(quoteOfOrder(order, { gpus: 10, price_micros: 7n }), {
    gpu_classes: ["h100"], gpus: 8, duration_ms: 1000, price_micros: 7n, all_or_none: false, end_ms: 9e12,
    minimum_gpus: 2,
  });
});
