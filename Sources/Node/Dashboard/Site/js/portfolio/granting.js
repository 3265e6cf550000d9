// The dialogs that resell hours, pledge them, or offer a share. Each shows the node's preview before anything is signed.

import { post } from "../core/api.js";
import { h } from "../core/dom.js";
import { currency, now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { formatMicros } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { ask } from "../ticket/dialog.js";
import { field, number, select, time, word } from "../ticket/fields.js";
import { claimBody } from "./details.js";
import { amountIn, countIn, percentIn, timeIn } from "./inputs.js";

const NODE_HINT = "The node's ID. The first digits are enough for a node that yours knows.";

/** Asks for the terms, shows what they come to, and grants the claim. */
async function grant({ title, action, fields, request, consequence }) {
  let wanted = null;
  const preview = await ask({
    title, action: "Review", body: fields,
    run: () => {
      wanted = request();
      return post("claims", { ...wanted, dry_run: true });
    },
  });
  if (!preview) return;
  await ask({
    title, action, startsOnBack: true,
    body: [claimBody({ ...preview, state: "offered" }), h("p", { text: consequence })],
    run: () => submit(wanted),
    done: claimBody,
  });
}

async function submit(request) {
  try {
    return await post("claims", request);
  } finally {
    refresh("portfolio");
  }
}

/** Hours without a worker are sold on with the holder's own offers. */
export function sublet({ lease, gpu_class: gpuClass, price_micros: paid }) {
  const price = number({ required: true, value: formatMicros(paid) });
  const gpus = number();
  const offer = (block) => ({
    side: "offer", gpu_classes: [gpuClass], gpus: countIn(gpus, "number of GPUs") ?? block.gpus, price_micros: amountIn(price, "price"),
    start_ms: block.start_ms > now() ? block.start_ms : undefined, end_ms: block.end_ms, resells: lease,
  });
  return ask({
    title: `Resell lease ${shortID(lease)}`, action: "Put on sale",
    body: [
      field(`Price in ${currency()} per GPU-hour`, price), field("GPUs", gpus, "Default: all available GPUs."),
      h("p", { text: "You still owe the provider. You bill your buyer, and pass the login on to it." }),
    ],
    run: async () => {
      const { free } = state.holdings.find((holding) => holding.lease === lease).subletting;
      try {
        for (const block of free) await post("orders", offer(block));
      } finally {
        refresh("portfolio");
      }
    },
  });
}

export function resell(holding) {
  const price = number({ required: true, value: formatMicros(holding.price_micros) });
  const gpus = number();
  const start = time();
  const end = time();
  return grant({
    title: `Resell lease ${shortID(holding.lease)}`, action: "Put on sale",
    fields: [
      field(`Price in ${currency()} per GPU-hour`, price),
      field("GPUs", gpus, "Default: all available GPUs."),
      field("From", start, "Default: as early as possible."),
      field("Until", end, "Default: the end of the lease."),
    ],
    request: () => ({
      kind: "resale", lease: holding.lease, ask_micros: amountIn(price, "price"), gpus: countIn(gpus, "number of GPUs"),
      start_ms: timeIn(start), end_ms: timeIn(end),
    }),
    consequence: "You keep any hours that do not sell. If a sale takes GPUs from a running machine, the machine restarts with the remaining ones.",
  });
}

export function pledge(holding) {
  const lender = word({ required: true });
  const loan = number({ required: true });
  const debt = number();
  const due = time({ required: true });
  const ratio = number();
  const gpus = number();
  return grant({
    title: `Pledge lease ${shortID(holding.lease)}`, action: "Offer the pledge",
    fields: [
      field("Lender", lender, NODE_HINT),
      field(`Loan in ${currency()}`, loan),
      field(`Amount to repay in ${currency()}`, debt, "Default: the loan, without interest."),
      field("Due", due, "The hours after this are pledged."),
      field("Warn when the value falls below (% of the debt)", ratio, "Default: 120."),
      field("GPUs", gpus, "Default: all available GPUs."),
    ],
    request: () => ({
      kind: "pledge", lease: holding.lease, node: lender.value.trim(), price_micros: amountIn(loan, "loan"),
      cap_micros: amountIn(debt, "amount to repay"), due_ms: timeIn(due), gpus: countIn(gpus, "number of GPUs"),
      warning_basis_points: percentIn(ratio, "ratio"),
    }),
    consequence: "You cannot use, resell or give back these hours until you repay. After the due date the lender can have them sold.",
  });
}

export function offerShare() {
  const part = number({ required: true });
  const gpuClass = select([["", "All GPUs"], ...state.network.gpu_classes.map(({ id }) => [id, id])]);
  const investor = word({ required: true });
  const months = number({ required: true, value: "12" });
  const cap = number();
  const price = number();
  return grant({
    title: "Offer a revenue share", action: "Offer the share",
    fields: [
      field("Share in percent", part),
      field("Earnings of", gpuClass),
      field("Investor or co-owner", investor, NODE_HINT),
      field("Months", months),
      field(`Cap in ${currency()}`, cap, "Default: no cap."),
      field(`Price in ${currency()}`, price, "Default: free, as for a co-owner."),
    ],
    request: () => ({
      kind: "share", basis_points: percentIn(part, "share"), gpu_class: gpuClass.value || undefined,
      node: investor.value.trim(), end_ms: monthsFromNow(countIn(months, "number of months")),
      cap_micros: amountIn(cap, "cap"), price_micros: amountIn(price, "price"),
    }),
    consequence: "Once the other node has accepted and paid, you cannot take the share back.",
  });
}

/** The same day and time some months later, or the last day of a month that is too short for that. */
function monthsFromNow(months) {
  const end = new Date(now());
  const day = end.getUTCDate();
  end.setUTCMonth(end.getUTCMonth() + months);
  if (end.getUTCDate() !== day) end.setUTCDate(0);
  return end.getTime();
}
