// A near miss can fail a step, so changing these rules needs a new feature level.
import { isOrdering } from '../../model/records/workflows/comparison.js';
import { pathText, type Comparison } from '../../model/records/workflows/conditions.js';
import { compareDecimals, isDecimal } from '../../model/records/workflows/decimals.js';
import { excerpt, itemsOf, plainText } from '../../model/records/workflows/result-values.js';

const BOOLEANS: readonly string[] = ['true', 'false'];
/** For each meaning, the words that programs print for it. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['true', 't', 'yes', 'y', 'on', '1'],
  ['false', 'f', 'no', 'n', 'off', '0'],
  ['null', 'none', 'nil', 'undefined', ''],
];
/** A text in quotes, also as Python prints bytes. */
const QUOTED = /^b?(["'])(.*)\1$/s;

/**
 * Says how a value differs from a literal that it doesn't equal, if a person would take the two for the same. The
 * result continues a sentence about the value. `json` is the value as JSON text.
 */
export function nearMiss(json: string, literal: string): string | undefined {
  const value = plainText(json);
  if (value === literal) return undefined;
  if (value.trim() === literal.trim()) return `differs from ${shown(literal)} only in white space`;
  if (folded(value) === folded(literal)) return `differs from ${shown(literal)} only in upper and lower case`;
  const left = unquoted(folded(value));
  const right = unquoted(folded(literal));
  if (left === right) return `differs from ${shown(literal)} by its quotes`;
  if (isDecimal(left) && isDecimal(right) && compareDecimals(left, right) === 0) {
    return `is the same number as ${shown(literal)}, but is compared as text`;
  }
  if (areSynonyms(left, right)) return `is another way to write ${shown(literal)}, but is compared as text`;
  if (left.includes('\n') && left.split('\n').some((line) => line.trim() === right)) {
    return `has other lines beside ${shown(literal)}`;
  }
  return /^[[{]/.test(json) ? containerMiss(json, literal) : undefined;
}

/**
 * Returns the error text if the two sides of a comparison are unequal only by a near miss. `holds` is the comparison's
 * outcome. A quoted literal is exempt, because it asks for an exact text. So is `null`, which a program may
 * distinguish from `""` or `none` on purpose.
 */
export function nearMissProblem(comparison: Comparison, json: string, holds: boolean): string | undefined {
  const { sign, literal, isQuoted } = comparison;
  if (isQuoted || literal === 'null' || isOrdering(sign) || holds !== (sign === '!=')) return undefined;
  // A parameter of the type string is declared as text, so the version 1.10 is meant to differ from 1.1.
  if (isDecimal(plainText(json)) && isDecimal(literal)) return undefined;
  const difference = nearMiss(json, literal);
  if (difference === undefined) return undefined;
  const finding = `${excerpt(pathText(comparison))} is ${excerpt(json)}, which ${difference}`;
  return `${finding}: ${adviceFor(comparison, json)}. To tell the two apart, write "${excerpt(literal)}" in quotes`;
}

export function adviceFor(comparison: Comparison, json: string): string {
  const path = excerpt(pathText(comparison));
  if (json.startsWith('[')) return `compare ${path}.length or ${path}.0`;
  if (json.startsWith('{')) return `compare a field, as in ${path}.NAME`;
  const exact = `make the value exactly ${JSON.stringify(excerpt(comparison.literal))}`;
  const value = plainText(json);
  // A condition has no escapes, so it can't name every text.
  return /^[^"\\\p{Cc}]{0,60}$/u.test(value) ? `${exact}, or compare with "${value}"` : exact;
}

/** A list or mapping may be compared with `null` or a word on purpose, but never with a boolean or a number. */
function containerMiss(json: string, literal: string): string | undefined {
  const items = itemsOf(json);
  const isMeantAsValue = BOOLEANS.includes(folded(literal)) || isDecimal(literal) || items?.includes(literal);
  if (!isMeantAsValue) return undefined;
  return items === undefined ? 'is a mapping, not one of its fields' : 'is a list, not its length or one of its items';
}

function areSynonyms(left: string, right: string): boolean {
  return SYNONYMS.some(
    (words) => words.includes(left) && words.includes(right) && (words[0] === left || words[0] === right),
  );
}

/** Folds only ASCII letters, because the case of other letters depends on each coordinator's version of Unicode. */
function folded(text: string): string {
  return text.trim().replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

function unquoted(text: string): string {
  return QUOTED.exec(text)?.[2]?.trim() ?? text;
}

function shown(literal: string): string {
  return /^[\w.-]+$/.test(literal) ? literal : JSON.stringify(literal);
}
