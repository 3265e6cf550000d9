import { claimFacts, claimRole, claimState, claimTerms, claimWarnings, parsePercent } from "/js/lib/claims.js";
import { equal, holds, test } from "./harness.js";

const now = Date.UTC(2027, 0, 1);
const hours = {
  lease: "52c1".repeat(16), blocks: [{ gpus: 2, start_ms: now, end_ms: now + 3_600_000 }], gpu_seconds: 7200,
  sold_gpu_seconds: 0, ask_micros: 2_600_000, offers: [], expected_micros: 0,
};
const resale = {
  kind: "resale", role: "grantor", state: "active", provider: "7f3a".repeat(16), grantor: "ab".repeat(32),
  beneficiary: "ab".repeat(32), gpu_class: "h100", basis_points: 9500, price_micros: 0, proceeds_micros: 0, warnings: [],
  hours,
};
const pledge = {
  ...resale, kind: "pledge", role: "beneficiary", price_micros: 4_000_000, cap_micros: 4_200_000,
  outstanding_micros: 4_200_000, due_ms: now, warning_basis_points: 12_000, hours: { ...hours, value_micros: 4_940_000, cost_micros: 6_000_000 },
};

test("a percentage has at most two decimals", () => {
  equal(["30", "2.5%", "0.01", "0.001", "2,5", ""].map(parsePercent), [3000, 250, 1, null, null, null]);
});

test("a resale is on sale, sold, or not listed", () => {
  const states = [{ offers: ["a"] }, { sold_gpu_seconds: 1 }, {}]
    .map((change) => claimState({ ...resale, hours: { ...hours, ...change } }));
  equal(states, ["on sale", "sold", "not listed"]);
  equal(claimTerms(resale, now), "2 GPU-hours of lease 52c152c1 at 2.60, 0 sold");
});

test("a lender sees the debt, the value, and what it still has to pay", () => {
  const facts = Object.fromEntries(claimFacts(pledge, "USD", now));
  equal([claimRole(pledge), facts.Loan, facts["Provider's fee"]], ["lender", "4.00 USD", "5%"]);
  equal(facts.Value, "4.94 USD; you are warned below 120% of the debt");
  equal(facts.Cost, "6.00 USD; no hour is valued above its cost or far above the reference price");
  holds(claimWarnings({ ...pledge, payable_micros: 4_000_000 }, "USD")[0].startsWith("You need to pay 4.00 USD."));
});
