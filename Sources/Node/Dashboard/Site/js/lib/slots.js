// Orders in whole slots, as the node rounds them: nobody gets less time than asked for.

import { DAY } from "./time.js";

const up = (ms, slot) => Math.ceil(ms / slot) * slot;
const down = (ms, slot) => Math.floor(ms / slot) * slot;

/**
 * The order that the node makes of a request: with `start_ms` and `end_ms` of its window, and a bid's `duration_ms`, all
 * in whole slots. A bid's window may turn out shorter than its run; the node then refuses it.
 *
 * @param request the body of `POST /v1/orders`.
 * @param slotMs the length of the network's slots.
 */
export function inSlots(request, slotMs, now) {
  const start = up(Math.max(request.start_ms ?? now, now), slotMs);
  const length = up(request.duration_ms, slotMs);
  const { duration_ms: _, ...rest } = request;
  if (request.side === "offer") return { ...rest, start_ms: start, end_ms: start + length };
  const end = request.end_ms === undefined ? start + Math.max(up(DAY, slotMs), length) : down(request.end_ms, slotMs);
  return { ...rest, start_ms: start, end_ms: end, duration_ms: length };
}
