// The wallet in words: its state, balances, channels, transactions and settings.

import { formatMicros, micros } from "./money.js";
import { plural } from "./text.js";
import { duration, moment } from "./time.js";

const STATES = {
  connecting: "Connecting to the chain",
  ready: "Ready",
  searching: "Searching the chain for deposits made before a restore",
  withdrawing: "Withdrawing",
};

const TRANSACTION_KINDS = {
  deposit: "Deposit",
  sponsored_deposit: "Deposit for a renter",
  notice: "Withdrawal notice",
  withdrawal: "Deposit withdrawn",
  claim: "Collection",
  payout: "Payout",
  refund: "Refund",
  transfer: "Transfer",
  gas_transfer: "Gas transfer",
};

const UNREAD = "not known yet";

/** The tokens that are not locked, with their symbol. */
export function availableText({ balance_micros: balance, chain }) {
  return balance === undefined ? UNREAD : `${formatMicros(balance)} ${chain.token_symbol}`;
}

/** The unspent part of this node's deposits, with the token's symbol. */
export const lockedText = ({ locked_micros: locked, chain }) => `${formatMicros(locked)} ${chain.token_symbol}`;

/** The gas balance, and how long it lasts. */
export function gasText({ gas, gas_transactions: transactions, chain }) {
  if (gas === undefined) return UNREAD;
  const balance = `${gas} ${chain.gas_symbol}`;
  if (transactions === undefined) return balance;
  if (transactions === 0) return `${balance}, not enough for a transaction`;
  return `${balance}, enough for about ${plural(transactions, "transaction")}`;
}

/** The rows that describe a wallet that is on, as `[name, text, class]`. */
export function balanceFacts(wallet, now) {
  const { chain, former_addresses: formerAddresses } = wallet;
  return [
    ["Available", availableText(wallet), "strong"],
    ["Locked in deposits", lockedText(wallet)],
    ["Gas", gasText(wallet)],
    ["Status", STATES[wallet.state] ?? wallet.state],
    ["Chain last read", chain.observed_ms === undefined ? "not yet" : moment(chain.observed_ms, now)],
    formerAddresses.length > 0 && ["Transferring from replaced keys", formerAddresses.join(", ")],
  ].filter(Boolean);
}

/** When the unspent part of a channel goes back to the renter; "" if it is not on its way. */
export function returnText({ state, returns_ms: returnsMs }, now) {
  if (state === "closed" || returnsMs === undefined) return "";
  return returnsMs > now ? `by ${moment(returnsMs, now)}` : "due now";
}

/** What a transaction does. */
export const transactionKindText = ({ kind }) => TRANSACTION_KINDS[kind] ?? kind;

/** The tokens that a transaction moves; "" for none. */
export function transactionAmountText({ amount_micros: amount }) {
  return micros(amount) === 0n ? "" : formatMicros(amount);
}

/** A hash or an address, shortened to its two ends. */
export const shortHash = (hash) => (hash.length > 16 ? `${hash.slice(0, 10)}…${hash.slice(-4)}` : hash);

/** The link if it is a URL with this protocol, such as "https:"; otherwise null. */
export function linkWithProtocol(link, protocol) {
  if (!URL.canParse(link)) return null;
  const url = new URL(link);
  return url.protocol === protocol ? url.href : null;
}

/** Why a typed address cannot receive a withdrawal; "" if it can. The node also checks its checksum. */
export function addressProblem(address, ownAddress) {
  if (!/^0x[0-9a-fA-F]{40}$/.test(address)) return "Enter an address: 0x and 40 hexadecimal digits.";
  const isOwn = address.toLowerCase() === ownAddress.toLowerCase();
  return isOwn ? "This is the wallet's own address. Enter another one." : "";
}

/** What a provider accepts, as `[label, name in config.yaml, value]`. */
export function providerSettings(settings, currency) {
  const missing = settings.payout ? "gas and a connection to the chain" : "a payout address";
  return [
    ["Accepts deposits", "", settings.takes_deposits ? "yes" : `no, it needs ${missing}`],
    ["Payout address", "wallet.payout", settings.payout ?? "not set"],
    ["Withdrawal notice", "wallet.notice", duration(settings.notice_ms)],
    ["Credit without a deposit", "credit.stranger", `${formatMicros(settings.stranger_credit_micros)} ${currency}`],
  ];
}

/** The limits on what a renter's wallet does, as `[label, name in config.yaml, value]`. */
export function renterLimits(settings, currency) {
  const amount = (value) => `${formatMicros(value)} ${currency}`;
  return [
    ["Minimum deposit", "wallet.min_deposit", amount(settings.min_deposit_micros)],
    ["Maximum locked per provider", "wallet.max_per_provider", amount(settings.max_per_provider_micros)],
    ["Maximum locked in total", "wallet.max_locked", amount(settings.max_locked_micros)],
    ["Maximum gas per transaction", "wallet.max_gas", amount(settings.max_gas_micros)],
    ["Daily gas limit for deposits", "wallet.gas_per_day", amount(settings.gas_per_day_micros)],
    ["Unused deposits return after", "wallet.idle", duration(settings.idle_ms)],
  ];
}
