import { COMPARISON_SIGNS, isOrdering, literalOf, signHolds } from '../placement/comparison.js';
import { plainText } from './result-values.js';

/** `extract.files`: a step, and the way into its result. */
export interface ResultPath {
  readonly step: string;
  readonly path: readonly string[];
}

/** `extract.rows > 0`. */
export interface Condition extends ResultPath {
  readonly sign: string;
  readonly literal: string;
}

const CONDITION = new RegExp(`^([\\w.-]+) *(${COMPARISON_SIGNS})(.+)$`);
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;

/** Undefined when the text is none. */
export function parseResultPath(text: string): ResultPath | undefined {
  const [step = '', ...path] = text.split('.');
  return /^[\w-]+(?:\.[\w-]+){0,16}$/.test(text) ? { step, path } : undefined;
}

/** Undefined when the text is none. */
export function parseCondition(text: string): Condition | undefined {
  const [, left = '', sign = '', right = ''] = CONDITION.exec(text.trim()) ?? [];
  const path = parseResultPath(left);
  const literal = literalOf(right);
  if (path === undefined || literal === undefined) return undefined;
  return isOrdering(sign) && !NUMBER.test(literal) ? undefined : { ...path, sign, literal };
}

/** Two numbers are compared as such, all else as text. Undefined: it asks for the order of what is no number. */
export function conditionHolds({ sign, literal }: Condition, json: string): boolean | undefined {
  const value = plainText(json);
  if (value === literal) return signHolds(sign, 0);
  if (NUMBER.test(value) && NUMBER.test(literal)) return signHolds(sign, Number(value) - Number(literal));
  return isOrdering(sign) ? undefined : sign === '!=';
}
