import { barShapes } from "/js/charts/gantt.js";
import { activityText } from "/js/lib/activity.js";
import { edgesOf, horizons } from "/js/lib/periods.js";
import { equal, holds, test } from "./harness.js";

const HOUR = 3_600_000;

test("the rows of each horizon ascend from a round local time, on every day of a year", () => {
  for (let day = 1; day <= 365; day += 1) {
    const now = new Date(2027, 0, day, 1, 47).getTime();
    for (const horizon of horizons) {
      const edges = edgesOf(horizon, now);
      holds(edges[0] <= now && now < edges[1], `${horizon.name} on day ${day}`);
      holds(edges.every((edge, index) => index === 0 || edge > edges[index - 1]), `${horizon.name} on day ${day}`);
    }
  }
  const days = edgesOf(horizons.at(-1), new Date(2027, 1, 1, 13, 5).getTime());
  equal([days.length, [...new Set(days.map((edge) => new Date(edge).getHours()))]], [91, [0]]);
});

test("a calendar's bar stays inside its box, and is as high as the busiest row", () => {
  const row = (hour, sold, free) => ({
    start_ms: hour * HOUR, end_ms: (hour + 1) * HOUR, sold_gpu_seconds: sold * 3600, free_gpu_seconds: free * 3600,
  });
  const shapes = barShapes([row(0, 4, 4), row(1, 0, 0), row(2, 0, 2), row(3, 8, 0)]);
  for (const path of Object.values(shapes)) {
    holds(!/NaN|Infinity|undefined/.test(path), path);
    for (const [, x] of path.matchAll(/[MH](-?[\d.]+)/g)) holds(x >= 0 && x <= 1000, `x is ${x}`);
    holds(/V2(\.0+)?H/.test(path), path);
  }
});

test("a fill names the other party, and a notice keeps its own words", () => {
  const terms = { side: "offer", gpu_class: "h100", gpus: 2, price_micros: 2_100_000, start_ms: 0, end_ms: HOUR };
  const fill = { kind: "filled", terms, amount_micros: 4_200_000, counterparty: "ab".repeat(32), counterparty_name: "lab" };
  holds(/^sold 2 × h100 at 2\.10.*, for 4\.20 USD, to lab abababab$/.test(activityText(fill, "USD", 0)), activityText(fill, "USD", 0));
  holds(activityText({ kind: "expired", terms }, "USD", 0).startsWith("offer expired: 2 × h100"), "expired");
  equal(activityText({ kind: "notice", message: "Pay soon." }, "USD", 0), "Pay soon.");
});
