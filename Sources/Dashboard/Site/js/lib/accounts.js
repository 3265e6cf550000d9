// Accounts in words.

import { depositCoverText } from "./deposits.js";
import { formatMicros, micros } from "./money.js";
import { shortID } from "./text.js";
import { duration } from "./time.js";

/** Who owes whom, by what both have signed. */
export function balanceText({ agreed, currency }) {
  const net = micros(agreed.net_micros);
  return net === 0n ? "even" : `${net > 0n ? "owes you" : "you owe"} ${formatMicros(net > 0n ? net : -net)} ${currency}`;
}

/** What the other node has kept and broken. */
export const conductText = ({ leases_kept: kept, leases_broken: broken, leases_accused: accused }) =>
  `${kept} kept, ${broken} broken${accused ? `, ${accused} more by one side's word` : ""}`;

/** What an account waits for; "" for nothing. */
export const taskText = ({ agreed, claimed, sells, buys, doubt }) => [
  doubt && `Caution: ${doubt}`,
  claimed.received_micros > 0 && "A payment waits for you in the history",
  !sells && (agreed.sold_micros > 0 || claimed.sold_micros > 0) && "Its credit is used up",
  !buys && "Your credit is used up",
].filter(Boolean).join(". ");

const earlyEnds = {
  window: "Ending a lease early costs its whole window.",
  used: "Ending a lease early costs only the time used, once it has started.",
};

/** What ending a lease early costs; "" when the provider has not said. */
export const earlyEndText = (term) => earlyEnds[term] ?? "";

/** A note on each provider of a quote's pieces that has stated its credit. */
export const creditNotes = (pieces) => [...new Set(pieces.filter(({ account }) => account?.credit).map(({ account, deposit }) =>
  `Provider ${shortID(account.node)} lets you owe ${formatMicros(account.credit.limit_micros)} ${account.currency}`
    + `${depositCoverText({ account, deposit })}. `
    + `Then it pauses after a notice of ${duration(account.credit.pause_after_ms)}, and ends the lease `
    + `${duration(account.credit.end_after_ms)} later. Now: ${balanceText(account)}. Leases: ${conductText(account)}. `
    + earlyEndText(account.credit.early_end)).map((note) => note.trim()))];
