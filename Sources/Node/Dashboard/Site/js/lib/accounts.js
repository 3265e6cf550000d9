// Accounts in words.

import { depositCoverText } from "./deposits.js";
import { centsText, micros, roundMicros } from "./money.js";
import { shortID } from "./text.js";
import { duration } from "./time.js";

/** Who owes whom, by what both have signed. */
export function balanceText({ agreed, currency, paid_ahead_micros: paidAhead, received_ahead_micros: receivedAhead }) {
  const net = micros(agreed.net_micros);
  if (paidAhead && micros(paidAhead) === net) return `you have paid ${centsText(net)} ${currency} ahead`;
  if (receivedAhead && micros(receivedAhead) === -net) return `has paid ${centsText(-net)} ${currency} ahead`;
  return net === 0n ? "settled" : `${net > 0n ? "owes you" : "you owe"} ${centsText(net > 0n ? net : -net)} ${currency}`;
}

/** What the other node has kept and broken. */
export const conductText = ({ leases_kept: kept, leases_broken: broken, leases_accused: accused }) =>
  `${kept} completed, ${broken} broken${accused ? `, ${accused} disputed` : ""}`;

/** Whether the owner has a payment to confirm. The node confirms Lightning payments by itself. */
export const awaitsConfirmation = ({ claimed, arriving_micros: arriving = 0 }) => claimed.received_micros > arriving;

/** A renter that gets no credit and owes nothing pays ahead again with its next purchase. */
const paysAhead = ({ agreed, claimed, limit_micros: limit }) => limit === 0 && agreed.net_micros + claimed.net_micros <= 0;

/** What an account waits for; "" for nothing. */
export function taskText(account) {
  const { agreed, claimed, sells, buys, doubt, sending_micros: sending } = account;
  const hasRented = agreed.sold_micros > 0 || claimed.sold_micros > 0;
  return [
    doubt && `Caution: ${doubt}`,
    awaitsConfirmation(account) && "Confirm its payment under History",
    account.to_confirm_micros && "Confirm the hours that it has billed under History",
    !sells && hasRented && !paysAhead(account) && "It has reached its credit limit",
    !buys && "You have reached your credit limit",
    !buys && sending && "A Lightning payment is under way, so do not pay again",
  ].filter(Boolean).join(". ");
}

const earlyEnds = {
  window: "If you end the lease early, you still pay for all of it.",
  used: "Ending early costs the time used, or the time for which you held it before its start if that is longer.",
};

/** What ending a lease early costs; "" when the provider has not said. */
const earlyEndText = (term) => earlyEnds[term] ?? "";

/** A note on each provider of a quote's pieces that has stated its credit. */
export const creditNotes = (pieces) => [...new Set(pieces.filter(({ account }) => account?.credit).map(({ account, deposit }) =>
  `Provider ${shortID(account.node)} lets you owe up to ${roundMicros(account.credit.limit_micros)} ${account.currency}`
    + `${depositCoverText({ account, deposit })}. `
    + `Above that, it pauses the lease after ${duration(account.credit.pause_after_ms)} of notice and ends it `
    + `${duration(account.credit.end_after_ms)} later. Balance: ${balanceText(account)}. Leases: ${conductText(account)}. `
    + earlyEndText(account.credit.early_end)).map((note) => note.trim()))];
