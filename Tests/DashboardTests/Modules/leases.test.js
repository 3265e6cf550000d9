import { mark } from "/js/core/frames.js";
import { state } from "/js/core/state.js";
import { takeEvent } from "/js/core/sync.js";
import { deviceNames, inOrder, isCurrent, leaseNote, leaseState, summary, timeLeft } from "/js/lib/leases.js";
import { HOUR, MINUTE } from "/js/lib/time.js";
import { leasesView } from "/js/views/leases.js";
import { equal, holds, test } from "./harness.js";

const START = Date.UTC(2026, 10, 26, 13);

const lease = (id, fields = {}) => ({
  id, host: `lease-${id}`, role: "renter", counterparty: "ab".repeat(32), state: "ready", gpu_class: "rtx4090-24g",
  gpus: 1, start_ms: START, end_ms: START + 2 * HOUR, devices: [], price_micros: 350_000, total_micros: 700_000,
  currency: "USD", ...fields,
});

test("a lease's state has its reason, and says when only one side claims it", () => {
  equal([
    { state: "ready" }, { state: "preparing", reason: "its GPUs are not free yet" },
    { state: "failed", reason: "the renter did not come", is_agreed: false },
    { state: "ended", reason: "given up", is_agreed: true }, { state: "paused" }, { state: "scheduled", by_hand: true },
  ].map(leaseState), [
    "ready", "preparing: its GPUs are not free yet", "failed: the renter did not come (not signed by both sides)",
    "ended: given up", "paused",
    "scheduled: the provider hands over this machine manually",
  ]);
});

test("a lease's note has its download and its killed programs", () => {
  const download = { image: "big:1", received_bytes: 1_500_000_000, elapsed_ms: 2 * MINUTE, is_overdue: false };
  equal(leaseNote(lease("a", { download }), START), "Downloading big:1: 1.5 GB in 2 min, 12.5 MB/s");
  equal(leaseNote(lease("a", { out_of_memory_kills: 1, memory_limit_bytes: 64e9 }), START),
    "1 program was killed because the lease ran out of its 64.0 GB of RAM");
});

test("the time of a lease is told until it begins or ends, to the minute", () => {
  const scheduled = lease("a", { state: "scheduled" });
  equal([
    timeLeft(scheduled, START - 90 * MINUTE), timeLeft(lease("a"), START - 5 * MINUTE),
    timeLeft(lease("a"), START + 61 * MINUTE + 1), timeLeft(lease("a"), START + 2 * HOUR - 1),
    timeLeft(lease("a"), START + 2 * HOUR), timeLeft(lease("a", { state: "failed" }), START),
  ], ["starts in 1 h 30 min", "2 h 5 min left", "58 min left", "less than a minute left", "ending now", ""]);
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

test("a failed lease stays in sight until an hour after its window", () => {
  const failed = lease("a", { state: "failed" });
  const last = failed.end_ms + HOUR;
  equal([isCurrent(failed, START), isCurrent(failed, last - 1), isCurrent(failed, last)],
    [true, true, false]);
});

test("an event changes a lease in the page, and text from others stays text", async () => {
  const { leases, view, sshCommand } = state;
  const element = leasesView();
  const drawn = async () => {
    // A change of leases alone may be drawn after a pause.
    mark("second");
    for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
    return element.textContent;
  };
  try {
    state.view = "leases";
    state.leases = new Map();
    state.sshCommand = "p2pnode ssh";
    const [start, end] = [Date.now() - HOUR, Date.now() + HOUR];
    const preparing = lease("52c1", { state: "preparing", start_ms: start, end_ms: end });
    takeEvent({ type: "leases", data: JSON.stringify(preparing) });
    holds(!(await drawn()).includes("p2pnode ssh lease-52c1"), "the line is shown before the machine is ready");
    holds((await drawn()).includes("Machineunknown"), "a lease without a profile is not shown as unknown");
    const machine = { gpus: 4, millicores: 32_000, images: [], measured: ["cores"] };
    takeEvent({ type: "leases", data: JSON.stringify({ ...preparing, state: "ready", machine }) });
    holds((await drawn()).includes("32 cores (measured)"), "the machine is missing");
    holds((await drawn()).includes("p2pnode ssh lease-52c1"), "the line is missing");
    const reason = "<img src=x onerror=alert(1)>";
    takeEvent({ type: "leases", data: JSON.stringify({ ...preparing, state: "failed", reason, is_agreed: false }) });
    const text = await drawn();
    holds(text.includes(`${reason} (not signed by both sides)`), `the reason is missing in: ${text}`);
    holds(element.querySelector(".connection").hidden, "the line is still there");
    equal(element.querySelectorAll("img").length, 0, "the number of images");
  } finally {
    Object.assign(state, { leases, view, sshCommand });
    mark("leases", "view");
  }
});
