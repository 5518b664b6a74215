import { COMPARISON_SIGNS, isOrdering, literalOf, signHolds } from '../placement/comparison.js';
import { plainText } from './result-values.js';

/** A step and a path into the step's result, such as `extract.files`. */
export interface ResultPath {
  readonly step: string;
  readonly path: readonly string[];
}

/** A comparison of a step's result with a literal, such as `extract.rows > 0`. */
export interface Condition extends ResultPath {
  readonly sign: string;
  readonly literal: string;
}

const CONDITION = new RegExp(`^([\\w.-]+) *(${COMPARISON_SIGNS})(.+)$`);
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;

/** Parses a result path. Returns undefined if the text is invalid. */
export function parseResultPath(text: string): ResultPath | undefined {
  const [step = '', ...path] = text.split('.');
  return /^[\w-]+(?:\.[\w-]+){0,16}$/.test(text) ? { step, path } : undefined;
}

/** Parses a `when` condition. Returns undefined if the text is invalid. */
export function parseCondition(text: string): Condition | undefined {
  const [, left = '', sign = '', right = ''] = CONDITION.exec(text.trim()) ?? [];
  const path = parseResultPath(left);
  const literal = literalOf(right);
  if (path === undefined || literal === undefined) return undefined;
  return isOrdering(sign) && !NUMBER.test(literal) ? undefined : { ...path, sign, literal };
}

/**
 * Evaluates a condition. Two numbers are compared numerically, anything else as text. Returns undefined if `<` or `>`
 * is applied to a value that is not a number.
 */
export function conditionHolds({ sign, literal }: Condition, json: string): boolean | undefined {
  const value = plainText(json);
  if (value === literal) return signHolds(sign, 0);
  if (NUMBER.test(value) && NUMBER.test(literal)) return signHolds(sign, Number(value) - Number(literal));
  return isOrdering(sign) ? undefined : sign === '!=';
}
