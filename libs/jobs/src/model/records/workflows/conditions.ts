import { COMPARISON_SIGNS, isOrdering, literalOf } from './comparison.js';
import { isDecimal } from './decimals.js';

/** The first word of a path that reads a parameter, as in `params.region`. */
export const PARAMETERS_ROOT = 'params';

/** The first word of a path that reads the item of a step, as in `item.name`. */
export const ITEM_ROOT = 'item';

/** A step and a path into the step's result, such as `extract.files`. */
export interface ResultPath {
  readonly step: string;
  readonly path: readonly string[];
}

/** A comparison of a step's result with a literal, such as `extract.rows > 0`. */
export interface Comparison extends ResultPath {
  readonly kind: 'comparison';
  readonly sign: string;
  readonly literal: string;
  readonly isQuoted: boolean;
  /** The comparison as it was written. */
  readonly text: string;
}

/** A parsed `when`. */
export type Condition =
  | Comparison
  | { readonly kind: 'not'; readonly operand: Condition }
  | { readonly kind: 'and' | 'or'; readonly operands: readonly Condition[] };

/** The longest `when` that clusters below feature level 10 accept. */
const MAX_SIMPLE_CHARACTERS = 256;

const COMPARISON = new RegExp(`^([\\w.-]+) *(${COMPARISON_SIGNS})(.+)$`);

export const RESULT_PATH = /^[\w-]+(?:\.[\w-]+){0,16}$/;

/** Parses a result path. Returns undefined if the text is invalid. */
export function parseResultPath(text: string): ResultPath | undefined {
  const [step = '', ...path] = text.split('.');
  return RESULT_PATH.test(text) ? { step, path } : undefined;
}

/** Formats a result path the way it is written in a workflow. */
export function pathText({ step, path }: ResultPath): string {
  return [step, ...path].join('.');
}

/** Parses a text that is exactly one comparison. Returns undefined for any other text. */
export function parseComparison(text: string): Comparison | undefined {
  const [, left = '', sign = '', right = ''] = COMPARISON.exec(text.trim()) ?? [];
  const path = parseResultPath(left);
  const literal = literalOf(right);
  if (path === undefined || literal === undefined) return undefined;
  if (isOrdering(sign) && !isDecimal(literal)) return undefined;
  return { kind: 'comparison', ...path, sign, literal, isQuoted: literal !== right.trim(), text };
}

/** Whether a `when` is one short comparison, which is all that clusters below feature level 10 can evaluate. */
export function isSimpleCondition(when: string): boolean {
  return when.length <= MAX_SIMPLE_CHARACTERS && parseComparison(when) !== undefined;
}

/** Lists the comparisons of a condition from left to right. */
export function comparisonsOf(condition: Condition): readonly Comparison[] {
  if (condition.kind === 'comparison') return [condition];
  return condition.kind === 'not' ? comparisonsOf(condition.operand) : condition.operands.flatMap(comparisonsOf);
}
