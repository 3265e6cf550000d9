// Deposits in words: what a purchase would lock with its providers, and what an account has in channels.

import { prepaymentNote } from "./lightning.js";
import { boundMicros, centsText, micros, roundMicros } from "./money.js";
import { plural, shortID } from "./text.js";
import { duration } from "./time.js";

/** One `{provider, deposit}` for each provider that has a deposit. All pieces of a provider carry the same one. */
function depositsOf(pieces) {
  const withDeposit = pieces.filter(({ deposit }) => deposit);
  const byProvider = new Map(withDeposit.map(({ provider, deposit }) => [provider, deposit]));
  return [...byProvider].map(([provider, deposit]) => ({ provider, deposit }));
}

/** A sentence for each provider with which the wallet cannot make the deposit. */
export function depositProblems(pieces) {
  return depositsOf(pieces)
    .filter(({ deposit }) => deposit.problem)
    .map(({ provider, deposit }) => {
      const failure = deposit.lightning ? "Your Lightning wallet cannot pay" : "Your wallet cannot make the deposit for";
      return `${failure} ${shortID(provider)}: ${deposit.problem}`;
    });
}

/** For each provider that the wallet can pay, what it locks, what that costs, and when the remainder returns. */
export function depositNotes(pieces, currency) {
  const payable = depositsOf(pieces).filter(({ deposit }) => !deposit.problem);
  return payable.map(({ provider, deposit }) => {
    const name = shortID(provider);
    if (deposit.lightning) return prepaymentNote(deposit, name, currency);
    if (micros(deposit.amount_micros) === 0n) return `Your deposit with ${name} already covers this purchase.`;
    const amount = `${centsText(deposit.amount_micros)} ${currency}`;
    const gas = `${boundMicros(deposit.gas_micros)} ${currency}`;
    if (deposit.provider_pays_gas) {
      return `Your wallet first locks ${amount} with ${name}, which pays the gas. If that provider disappears, you `
        + "need gas of your own to take the deposit back.";
    }
    return `Your wallet first locks ${amount} with ${name}, for about ${gas} in gas. This can take up to 20 seconds. `
      + `Withdrawing the unspent part takes at most ${duration(deposit.notice_ms)}.`;
  });
}

/** The total that a purchase locks and its gas, followed by any problems; "" if there is neither. */
export function depositSummary(pieces, currency) {
  const prepayments = depositNotes(pieces.filter(({ deposit }) => deposit?.lightning), currency);
  const notes = [...prepayments, ...depositProblems(pieces)];
  const needed = depositsOf(pieces).filter(({ deposit }) => !deposit.lightning && micros(deposit.amount_micros) > 0n);
  if (needed.length === 0) return notes.join(" ");
  const sum = (field) => needed.reduce((total, { deposit }) => total + micros(deposit[field]), 0n);
  const amount = `${centsText(sum("amount_micros"))} ${currency}`;
  const gas = `${boundMicros(sum("gas_micros"))} ${currency}`;
  const locking = `Locks ${amount} with ${plural(needed.length, "provider")}, for about ${gas} in gas.`;
  return [locking, ...notes].join(" ");
}

/** An account's unspent deposit and what has been paid automatically; "" without either. */
export function accountDepositText({ deposit_micros: unspent = 0, voucher_micros: paid = 0, lightning_micros: moved = 0 }) {
  return [
    micros(unspent) > 0n && `${roundMicros(unspent)} unspent`,
    micros(paid) > 0n && `${roundMicros(paid)} paid by vouchers`,
    micros(moved) > 0n && `${roundMicros(moved)} moved by Lightning`,
  ].filter(Boolean).join(", ");
}
