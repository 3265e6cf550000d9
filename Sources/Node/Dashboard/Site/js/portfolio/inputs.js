// Reads what was typed into the dialogs for claims and payments. An empty input is undefined, and a bad one throws.

import { parsePercent } from "../lib/claims.js";
import { parseMicros } from "../lib/money.js";
import { timeOf } from "../ticket/fields.js";

function read(input, parse, name, allowed) {
  const text = input.value.trim();
  if (!text) return undefined;
  const value = parse(text);
  if (value === null) throw new Error(`The ${name} is "${text}"; allowed: ${allowed}.`);
  return value;
}

const parseCount = (text) => (/^[1-9]\d{0,8}$/.test(text) ? Number(text) : null);

export const amountIn = (input, name) => read(input, parseMicros, name, "an amount such as 12.50");
export const positiveAmountIn = (input, name) =>
  read(input, (text) => parseMicros(text) || null, name, "more than 0, such as 12.50");
export const percentIn = (input, name) => read(input, parsePercent, name, "a percentage with at most two decimals");
export const countIn = (input, name) => read(input, parseCount, name, "a whole number from 1");
export const timeIn = (input) => timeOf(input) ?? undefined;
