import { mark } from "/js/core/frames.js";
import { state } from "/js/core/state.js";
import { takeEvent } from "/js/core/sync.js";
import { billOf, conditionText, deviceNames, inOrder, summary, timeLeft, whatEnds } from "/js/lib/leases.js";
import { HOUR, MINUTE, clock } from "/js/lib/time.js";
import { leasesView } from "/js/views/leases.js";
import { equal, holds, test } from "./harness.js";

const START = Date.UTC(2026, 10, 26, 13);

const lease = (id, fields = {}) => ({
  id, host: `lease-${id}`, role: "renter", counterparty: "ab".repeat(32), state: "ready", gpu_class: "rtx4090-24g",
  gpus: 1, start_ms: START, end_ms: START + 2 * HOUR, devices: [], price_micros: 350_000, total_micros: 700_000,
  currency: "USD", ...fields,
});

const rental = (current, fields = {}) => ({
  id: current.id, host: current.host, state: current.state, start_ms: current.start_ms, end_ms: current.end_ms, current,
  leases: [current.id], upcoming: [], extensions: 0, conditions: [], billed_micros: 0, claimed_micros: 0, cost_micros: 0,
  maximum_micros: current.total_micros, ...fields,
});

test("a condition has its moment in local time, and keeps a time that it quotes", () => {
  const text = "It failed (down since 2026-11-26T09:00:00Z), so it stops 2026-11-26T13:00:00Z.";
  equal(conditionText({ text, time_ms: START }, START), `It failed (down since 2026-11-26T09:00:00Z), so it stops ${clock(START)}.`);
  equal(conditionText({ text }, START), text);
});

test("a bill is rounded up, keeps unsigned charges apart, and is a bound until it is final", () => {
  const amounts = { billed_micros: 310_002, claimed_micros: 100_001, cost_micros: 400_001 };
  equal(billOf(rental(lease("a"), amounts)),
    { charged: "0.22 USD", unconfirmed: "0.11 USD more is unconfirmed", total: "at most 0.70 USD" });
  const totalOnceOver = (fields) => billOf(rental(lease("a", { state: "ended" }), { ...amounts, ...fields })).total;
  equal([{}, { is_cost_final: true }].map(totalOnceOver), ["at most 0.41 USD", "0.41 USD"]);
});

test("the time of a rental is told until it begins or ends, to the minute", () => {
  const ready = rental(lease("a"));
  const extended = rental(lease("a", { state: "scheduled" }), { end_ms: START + 5 * HOUR });
  equal([
    timeLeft(extended, START - 90 * MINUTE), timeLeft(extended, START), timeLeft(ready, START - 5 * MINUTE),
    timeLeft(ready, START + 61 * MINUTE + 1), timeLeft(ready, START + 2 * HOUR - 1),
    timeLeft(ready, START + 2 * HOUR), timeLeft(rental(lease("a", { state: "failed" })), START),
  ], ["starts in 1 h 30 min", "5 h left", "2 h 5 min left", "58 min left", "less than a minute left", "ending now", ""]);
  equal([START - HOUR, START + HOUR].map((now) => whatEnds(extended, now)), ["1 GPU for 5 h", "1 GPU for 4 h"]);
});

test("GPUs are named as their driver names them, equal ones together", () => {
  const gpu = (name, memory) => ({ id: `GPU-${name}`, name, memory_mib: memory });
  equal([deviceNames(), deviceNames([gpu("NVIDIA H100", 81_559), gpu("NVIDIA H100", 81_559)]),
    deviceNames([gpu("A", 1024), gpu("B", 2048)])], ["", "2 × NVIDIA H100, 80 GiB", "1 × A, 1 GiB; 1 × B, 2 GiB"]);
});

test("leases that can be used come first, and those that are over last, the latest first", () => {
  const leases = [
    lease("a", { state: "ended", end_ms: 5 }), lease("b", { state: "failed", end_ms: 7 }),
    lease("c", { state: "scheduled" }), lease("d", { end_ms: 9 }), lease("e", { end_ms: 8 }),
    lease("f", { state: "preparing" }),
  ];
  equal(inOrder(leases).map(({ id }) => id).join(""), "edfcba");
  equal(summary(leases), "2 ready, 1 preparing, 1 scheduled");
  equal(summary([]), "");
  const ahead = (id, start, end) => lease(id, { state: "scheduled", start_ms: start, end_ms: end });
  equal(inOrder([ahead("a", 2, 3), ahead("b", 1, 9)]).map(({ id }) => id).join(""), "ba");
});

test("an event changes a rental in the page or joins two, and text from others stays text", async () => {
  const { rentals, view, sshCommand } = state;
  const element = leasesView();
  const drawn = async () => {
    // A change of rentals alone may be drawn after a pause.
    mark("second");
    for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
    return element.textContent;
  };
  const send = (changed) => takeEvent({ type: "rentals", data: JSON.stringify(changed) });
  try {
    state.view = "leases";
    state.rentals = new Map();
    state.sshCommand = "p2pnode ssh";
    const [start, end] = [Date.now() - HOUR, Date.now() + HOUR];
    const preparing = lease("52c1", { state: "preparing", start_ms: start, end_ms: end });
    send(rental(preparing));
    holds(!(await drawn()).includes("p2pnode ssh lease-52c1"), "the line is shown before the machine is ready");
    holds((await drawn()).includes("Machinenot stated"), "a lease without a profile does not say so");
    const machine = { gpus: 4, millicores: 32_000, images: [], measured: ["cores"], text: "32 cores (measured)" };
    send(rental({ ...preparing, state: "ready", machine }));
    holds((await drawn()).includes("32 cores (measured)"), "the machine is missing");
    holds((await drawn()).includes("p2pnode ssh lease-52c1"), "the line is missing");
    send(rental(lease("e1e1", { state: "scheduled" })));
    holds((await drawn()).includes("lease-e1e1"), "the second rental is missing");
    send(rental(preparing, { leases: ["52c1", "e1e1"] }));
    holds(!(await drawn()).includes("lease-e1e1"), "an extension is still shown as a rental");
    const reason = "<img src=x onerror=alert(1)>";
    const conditions = [{ kind: "ended", severity: "problem", text: reason, advice: reason }];
    send(rental({ ...preparing, state: "failed" }, { conditions }));
    const text = await drawn();
    holds(text.includes(`${reason} ${reason}`), `the reason or the advice is missing in: ${text}`);
    holds(element.querySelector(".connection").hidden, "the line is still there");
    equal(element.querySelectorAll("img").length, 0, "the number of images");
  } finally {
    Object.assign(state, { rentals, view, sshCommand });
    mark("rentals", "view");
  }
});
