import type { FencingToken } from '@synod/jobs';
import { ContractError } from './errors/errors.js';

// All conversion of 64-bit numbers happens here. They arrive as decimal text and must fit a safe integer.

/** Converts a 64-bit wire number to a safe integer, or throws `unsafeInteger`. `field` names it in the error. */
export function integerFromWire(value: string | number, field: string): number {
  const number = typeof value === 'number' ? value : value === '' ? Number.NaN : Number(value);
  if (!Number.isSafeInteger(number)) {
    throw new ContractError(
      { code: 'unsafeInteger', field, value: String(value) },
      `${field}: ${String(value)} is not an integer between -(2^53 - 1) and 2^53 - 1.`,
    );
  }
  return number;
}

/** Like `integerFromWire`, but also rejects negative numbers. */
export function unsignedFromWire(value: string | number, field: string): number {
  const number = integerFromWire(value, field);
  if (number < 0) {
    throw new ContractError({ code: 'unsafeInteger', field, value: String(value) }, `${field}: ${number} is negative.`);
  }
  return number;
}

/** The width of a fencing token's counter. A token is the 64-bit number generation * 2^48 + counter. */
const COUNTER_BITS = 48n;
const COUNTER_END = 2 ** 48;
const GENERATION_END = 2 ** 16;
/**
 * A fencing token is generation * 2^48 + counter. With a generation below this value, the token is a safe JavaScript
 * integer and needs no BigInt.
 */
const SAFE_GENERATION_END = 2 ** 5;

/** Formats a fencing token as a single decimal number. */
export function fencingTokenToString(token: FencingToken): string {
  return String(fencingTokenToWire(token));
}

/** Encodes a fencing token as a number if it is a safe integer, and as decimal text otherwise. */
export function fencingTokenToWire({ generation, counter }: FencingToken): string | number {
  if (!inRange(generation, GENERATION_END) || !inRange(counter, COUNTER_END)) {
    throw tokenInvalid(`${generation}/${counter}`);
  }
  if (generation < SAFE_GENERATION_END) return generation * COUNTER_END + counter;
  return ((BigInt(generation) << COUNTER_BITS) | BigInt(counter)).toString();
}

/** Parses a fencing token. Throws `fencingTokenInvalid` unless the text is a decimal 64-bit number. */
export function fencingTokenFromString(text: string): FencingToken {
  if (text.length <= 15) {
    const number = Number(text);
    if (text !== '' && inRange(number, Number.MAX_SAFE_INTEGER) && isDigits(text)) {
      const counter = number % COUNTER_END;
      return { generation: (number - counter) / COUNTER_END, counter };
    }
    throw tokenInvalid(text);
  }
  if (text.length > 20 || !isDigits(text)) throw tokenInvalid(text);
  const number = BigInt(text);
  const generation = Number(number >> COUNTER_BITS);
  if (generation >= GENERATION_END) throw tokenInvalid(text);
  return { generation, counter: Number(number & ((1n << COUNTER_BITS) - 1n)) };
}

/** Comparator that sorts fencing tokens from oldest to newest. Each assignment gets a higher token. */
export function compareFencingTokens(a: FencingToken, b: FencingToken): number {
  return a.generation - b.generation || a.counter - b.counter;
}

function inRange(value: number, end: number): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value < end;
}

function isDigits(text: string): boolean {
  return /^\d+$/.test(text);
}

function tokenInvalid(value: string): ContractError {
  return new ContractError(
    { code: 'fencingTokenInvalid', value },
    `"${value}" is not a fencing token: pass on the number of SYNOD_FENCING_TOKEN unchanged.`,
  );
}
