import { parse as parseLosslessly } from 'lossless-json';
import { warnOfField, type Place, type Problem } from './field-warnings.js';

/** A JavaScript number never needs more significant digits than this. */
const MAX_DIGITS = 17;
const INTEGER = /^-?\d+$/;
/** Matches every number that may be rounded, and few other texts. It spares most texts the slower parser. */
const SUSPECT = /(?:^|[\s,:[])(-?(?:\d{16}|0\.0*[1-9]\d{17}|[1-9][\d.]{18}|[\d.]+[eE][+-]?\d{3})[\d.eE+-]*)/;
const ALL_SUSPECTS = new RegExp(SUSPECT, 'g');

const ROUNDED: Problem = {
  code: 'SYNOD_NUMBER_ROUNDED',
  text: 'has a fraction with more digits than a JavaScript number holds, which is rounded: send it as a string',
};

/**
 * Parses JSON as `JSON.parse` does, except that an integer that JavaScript would round becomes a bigint. If `place` is
 * given, any other number that is rounded causes a warning.
 * @throws SyntaxError
 */
export function parseJson(text: string, place?: Place): unknown {
  const value: unknown = JSON.parse(text);
  if (!SUSPECT.test(text)) return value;
  const withoutStrings = text.replaceAll(/\\./g, '').replaceAll(/"[^"]*"/g, '');
  const suspects = Array.from(withoutStrings.matchAll(ALL_SUSPECTS), ([, literal = '']) => literal);
  if (!suspects.some((literal) => bigintOf(literal) !== undefined || isRoundedFraction(literal))) return value;
  return parseLosslessly(text, null, {
    parseNumber(literal) {
      if (place !== undefined && isRoundedFraction(literal)) warnOfField(place, [], ROUNDED);
      return bigintOf(literal) ?? Number(literal);
    },
    onDuplicateKey: ({ newValue }) => newValue,
  });
}

/** Returns the bigint for the literal of an integer that a JavaScript number would hold or print with other digits. */
export function bigintOf(literal: string): bigint | undefined {
  const number = Number(literal);
  if (Number.isSafeInteger(number) || !INTEGER.test(literal)) return undefined;
  const integer = BigInt(literal);
  return String(number) === literal && BigInt(number) === integer ? undefined : integer;
}

/** Whether the literal of a number, other than an integer, has more digits than a JavaScript number holds. */
export function isRoundedFraction(literal: string): boolean {
  const number = Number(literal);
  if (INTEGER.test(literal) || String(number) === literal) return false;
  if (!Number.isFinite(number)) return true;
  const digits = literal.replace(/e.*/i, '').replaceAll(/\D/g, '');
  const significant = /[1-9](?:\d*[1-9])?/.exec(digits)?.[0].length ?? 0;
  return significant > (number === 0 ? 0 : MAX_DIGITS);
}
