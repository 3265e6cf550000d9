// Amending and cancelling orders, each after a confirmation that shows what it costs or earns.

import { h, setChildren } from "../core/dom.js";
import { Refusal, check, patch, remove } from "../core/api.js";
import { currency, now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { centsText, formatMicros, micros, parseMicros } from "../lib/money.js";
import { plural, shortID } from "../lib/text.js";
import { duration, utc } from "../lib/time.js";
import { remainder } from "../lib/worth.js";
import { ask, facts } from "./dialog.js";
import { parseCount, quoteOfOrder } from "./draft.js";
import { field, number, setTime, time, timeOf } from "./fields.js";
import { fillQuote, worthOf } from "./place.js";

/** Asks whether to cancel `order`, and cancels it. */
export function confirmCancel(order) {
  const isBid = order.side === "bid";
  return ask({
    title: `Cancel ${order.side} ${shortID(order.id)}?`, action: `Cancel ${order.side}`, kind: "danger",
    body: [
      facts([
        ["Withdraws", isBid
          ? `${plural(order.gpus_left, "GPU")} for ${duration(order.duration_ms)}`
            : `up to ${plural(order.gpus_left, "GPU")}`],
        ["Open value",
          `${isBid ? "at most " : ""}${centsText(remainder(order))} ${currency()}`, "strong"],
      ]),
      h("p", { text: "Completed trades are not affected, and pending trades may still settle." }),
    ],
    run: async () => {
      const answer = await remove(`orders/${order.id}`);
      refresh("orders");
      return answer;
    },
  });
}

/** Asks whether to cancel all of `orders`, and cancels them. */
export function confirmCancelAll(orders) {
  return ask({
    title: `Cancel ${plural(orders.length, "order")}?`, action: "Cancel orders", kind: "danger",
    body: [h("p", { text: "Completed trades are not affected. A standing offer places its offers again until you remove it under Sell > Standing offers." })],
    run: async () => {
      for (const { id } of orders) {
        await remove(`orders/${id}`).catch((error) => {
          // It has been filled or has expired meanwhile.
          if (!(error instanceof Refusal && [404, 409].includes(error.status))) throw error;
        });
      }
      refresh("orders");
    },
  });
}

/** Lets the person change `order`, and shows what that costs or earns. */
export function confirmAmend(order) {
  const isBid = order.side === "bid";
  const inputs = {
    gpus: number({ value: order.gpus }),
    price: number({ value: formatMicros(order.price_micros) }),
    end: time(), expiry: time(),
  };
  setTime(inputs.end, order.end_ms);
  const rows = {
    gpus: field("GPUs, including those already traded", inputs.gpus),
    price: field(`${isBid ? "Limit" : "Price"}, ${currency()} per GPU-hour`, inputs.price),
    end: field(isBid ? "Finish by" : "Window ends", inputs.end, utc(order.end_ms)),
    expiry: field("Expires", inputs.expiry, "Leave it empty to keep the current expiry."),
  };
  const effect = h("div", { class: "outlook", "aria-live": "polite" });
  const form = h("div", { class: "form-grid" }, Object.values(rows));
  let changes = {};
  let dialog = null;
  let timer = 0;
  const read = () => {
    const gpus = parseCount(inputs.gpus.value);
    const limit = parseMicros(inputs.price.value);
    const [end, expiry] = [timeOf(inputs.end), timeOf(inputs.expiry)];
    rows.gpus.error(gpus === null ? "Enter a whole number, 1 or more." : "");
    rows.price.error(!limit ? "Enter a price, such as 2.10." : "");
    changes = {};
    if (gpus !== null && gpus !== order.gpus) changes.gpus = gpus;
    if (limit && limit !== micros(order.price_micros)) changes.price_micros = limit;
    // The input only has minutes, so an unchanged time keeps its exact value.
    if (end !== null && Math.floor(order.end_ms / 60_000) !== Math.floor(end / 60_000)) changes.end_ms = end;
    if (expiry !== null) changes.expiry_ms = expiry;
    const isReady = gpus !== null && Boolean(limit) && Object.keys(changes).length > 0;
    dialog?.enable(isReady);
    clearTimeout(timer);
    setChildren(effect, amendEffect(order, changes));
    if (isBid && isReady) {
      const quote = h("div");
      effect.append(quote);
      timer = setTimeout(() => fillQuote(quote, quoteOfOrder(order, changes)), 300);
    }
  };
  form.addEventListener("input", read);
  form.opened = (opened) => {
    dialog = opened;
    read();
    inputs.gpus.focus();
  };
  return ask({
    title: `Amend ${order.side} ${shortID(order.id)}`, action: "Amend", kind: order.side, body: [form, effect],
    doubts: () => check(`orders/${order.id}/check`, changes),
    run: async () => {
      const answer = await patch(`orders/${order.id}`, changes);
      refresh("orders");
      refresh("book");
      return answer;
    },
    done: (answer) => [h("p", {
      class: "lead",
      text: answer.kept_priority ? "Amended. The order kept its priority."
        : "Amended. The order moved to the back of the queue at its price.",
    })],
  });
}

/** What a change costs or earns, and whether the order keeps its priority. */
function amendEffect(order, changes) {
  if (Object.keys(changes).length === 0) return [h("p", { class: "note", text: "No changes yet." })];
  const after = amended(order, changes);
  const isReduction = after.gpus <= order.gpus && after.end_ms <= order.end_ms && changes.price_micros === undefined
    && (changes.expiry_ms ?? 0) <= order.expiry_ms;
  const [label, worth] = worthOf(after);
  return [
    facts([[`The whole order ${label.toLowerCase()}`, `${worthOf(order)[1]} → ${worth}`, "strong"]]),
    h("p", { text: isReduction ? "The order only gets smaller, so it keeps its priority." : "The order moves to the back of the queue at its price." }),
  ];
}

/** The order after a change. */
function amended(order, changes) {
  const { slot_ms: slot } = state.network;
  const end = Math.floor((changes.end_ms ?? order.end_ms) / slot) * slot;
  return { ...order, ...changes, end_ms: end };
}
