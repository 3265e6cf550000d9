// Leases in words: how far each has come, how long it lasts, and which GPUs it has.

import { blockText } from "./claims.js";
import { bytes, plural, shortID } from "./text.js";
import { HOUR, MINUTE, duration, moment } from "./time.js";

const states = {
  scheduled: "scheduled", preparing: "preparing", ready: "ready", paused: "paused", ended: "ended", failed: "failed",
  withheld: "withheld",
};

/** The states of leases that are not over, the nearest to use first. */
const OPEN = ["ready", "paused", "withheld", "preparing", "scheduled"];

/** Whether a lease can no longer be used. */
export const isOver = ({ state }) => state === "ended" || state === "failed";

/** Whether a lease is of interest now. One that is over stays in sight for a while, so that its reason is seen. */
export const isCurrent = (lease, now) => !isOver(lease) || lease.end_ms > now - HOUR;

/** Whether the provider of a rented lease that should be usable does not answer. */
export const isSilent = ({ role, state, path }) => role === "renter" && state === "ready" && path?.kind === "unreachable";

/** The name of a lease's state. One that was called off before it became usable has not failed. */
export function stateName(lease) {
  if (lease.is_cancelled) return "cancelled";
  return isSilent(lease) ? "unreachable" : states[lease.state] ?? lease.state;
}

/** Why a lease is in its state; "" without a reason. A reason that only one side has signed is marked. */
export function leaseReason({ reason, is_agreed: isAgreed, by_hand: isByHand }) {
  if (!reason) return isByHand ? "the provider hands over this machine manually" : "";
  return `${reason}${isAgreed === false ? " (not signed by both sides)" : ""}`;
}

/** A lease's state, and the reason if there is one. */
export const leaseState = (lease) => [stateName(lease), leaseReason(lease)].filter(Boolean).join(": ");

/** How long until a lease begins or ends, to the minute; "" for one that is over. */
export function timeLeft(lease, now) {
  if (isOver(lease)) return "";
  const isAhead = lease.state === "scheduled" && lease.start_ms > now;
  const rest = (isAhead ? lease.start_ms : lease.interruption_ms ?? lease.end_ms) - now;
  if (rest <= 0) return "ending now";
  const text = rest < MINUTE ? "less than a minute" : duration(Math.floor(rest / MINUTE) * MINUTE);
  return isAhead ? `starts in ${text}` : `${text} left`;
}

/** The GPUs as their driver names them: "2 × NVIDIA H100 80GB HBM3, 80 GiB"; "" when they are not known. */
export function deviceNames(devices = []) {
  const names = devices.map(({ name, memory_mib: memory }) => `${name}, ${Math.round(memory / 1024)} GiB`);
  return [...Map.groupBy(names, (name) => name)].map(([name, { length }]) => `${length} × ${name}`).join("; ");
}

/** What can be used, by its end; then what will be, by its start; then what is over, the latest first. */
export function inOrder(leases) {
  const rank = (lease) => (isOver(lease) ? OPEN.length : OPEN.indexOf(lease.state));
  const time = (lease) => (isOver(lease) ? -lease.end_ms : lease.state === "scheduled" ? lease.start_ms : lease.end_ms);
  return [...leases].sort((a, b) => rank(a) - rank(b) || time(a) - time(b) || (a.id < b.id ? -1 : 1));
}

/** How many leases are in which state: "1 ready, 2 preparing"; those that are over do not count. */
export function summary(leases) {
  const byState = Map.groupBy(leases, stateName);
  return [...OPEN, "unreachable"].filter((state) => byState.has(state))
    .map((state) => `${byState.get(state).length} ${state}`).join(", ");
}

/** What ending a lease stops: "2 GPUs, 1 h 20 min left". */
export const whatEnds = (lease, now) => [plural(lease.gpus, "GPU"), timeLeft(lease, now)].filter(Boolean).join(", ");

/** How busy the GPUs are: "GPU load 87%, 90%". */
export function loadText(gpus) {
  const known = gpus.filter(({ load_percent: percent }) => percent !== undefined);
  return `GPU load ${known.map(({ load_percent: percent }) => `${percent}%`).join(", ") || "not measured"}`;
}

/** What else there is to know of a lease's state; "" for nothing. */
export function leaseNote(lease, now) {
  const isRenter = lease.role === "renter";
  const left = Math.floor((lease.fetch_end_ms - now) / MINUTE) * MINUTE;
  return [
    interruptionNote(lease, now),
    pauseNote(lease, now),
    lease.is_ending && !isOver(lease) && "Ending",
    lease.idle_end_ms && "It is idle, and ends within minutes unless you use it",
    lease.files_lost_ms && "Its files were lost, and it has started empty",
    lease.are_files_gone && "The provider has removed /workspace",
    lease.is_offline && "The machine has lost its internet access",
    isSilent(lease) ? "The machine does not answer. Time in which it is off is not billed" : lease.path?.problem?.replace(/\.$/, ""),
    lease.download && downloadNote(lease.download),
    lease.image_problem && `Your image is not running: ${lease.image_problem}`,
    lease.out_of_memory_kills && memoryNote(lease),
    lease.reading?.objection && `Not signed: ${lease.reading.objection}`,
    lease.problem && `${isRenter ? "You reported" : "The renter reports"}: ${lease.problem}`,
    lease.stages && `Not resold or pledged: ${lease.stages.map((stage) => blockText(stage, now)).join("; ") || "nothing"}`,
    !isRenter && lease.extended_by && `Continues as lease-${lease.extended_by.slice(0, 4)}`,
    isRenter && left > 0 && `You can download /workspace for another ${duration(left)}`,
  ].filter(Boolean).join(". ");
}

function interruptionNote(lease, now) {
  if (!lease.interruption_notice_ms || isOver(lease)) return "";
  if (!lease.interruption_ms) return `Interruptible after a notice of ${duration(lease.interruption_notice_ms)}`;
  return `Interrupted: the machine stops at ${moment(lease.interruption_ms, now)}, and is free of charge until then`;
}

function downloadNote({ image, received_bytes: received, elapsed_ms: elapsed, is_overdue: isOverdue }) {
  const rate = received / Math.max(1, elapsed / 1000);
  const progress = `Downloading ${image}: ${bytes(received)} in ${duration(elapsed)}, ${bytes(rate)}/s`;
  return isOverdue ? `${progress}; the download has stalled or is taking too long` : progress;
}

function memoryNote({ out_of_memory_kills: kills, memory_limit_bytes: limit }) {
  const memory = limit ? `its ${bytes(limit)} of RAM` : "RAM";
  return `${plural(kills, "program was", "programs were")} killed because the lease ran out of ${memory}`;
}

function pauseNote({ state, role, reading, path, cover_deadline_ms: lapse }, now) {
  if (lapse) return `Will be cancelled at ${moment(lapse, now)} unless ${role === "renter" ? "you pay under Money" : "the renter pays"}`;
  if (!reading?.deadline_ms) return "";
  const remedy = path?.kind === "blocked" ? "the two nodes can connect again"
    : reading.pause_reason !== "credit" ? "the renter's node signs the meter readings"
    : reading.payment_problem ? `it is paid. ${reading.payment_problem}`
    : role === "renter" ? "you pay under Money" : "the renter pays";
  return `${state === "paused" ? "Ends at" : "May be paused from"} ${moment(reading.deadline_ms, now)} unless ${remedy}`;
}

const outlooks = {
  by_hand: "hands over machines manually. You get no shell until you ask its owner for access",
  unknown: "does not accept connections, so you find out only after buying whether it starts machines automatically",
  unreachable: "does not accept connections and has no relay. You can use the machine only if your own node accepts connections",
};

/** A sentence for each provider of a quote's pieces from which a buyer may get no shell. */
export const deliveryWarnings = (pieces) => [...new Set(pieces.filter(({ delivery }) => outlooks[delivery])
  .map(({ provider, delivery }) => `Provider ${shortID(provider)} ${outlooks[delivery]}.`))];
