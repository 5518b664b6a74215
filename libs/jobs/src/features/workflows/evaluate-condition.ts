import { isTextParameter, readParameter, readsParameter } from './read-parameter.js';
import {
  FAILED_SOURCES_LEVEL,
  NEAR_MISSES_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
} from '../../model/records/feature-levels.js';
import type { RunInputs } from '../../model/records/workflows/parameter.js';
import { isOrdering, signHolds } from '../../model/records/workflows/comparison.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { pathText } from '../../model/records/workflows/conditions.js';
import type { Comparison, Condition } from '../../model/records/workflows/conditions.js';
import { compareDecimals, isDecimal } from '../../model/records/workflows/decimals.js';
import { compareWithFailure } from './failed-sources.js';
import { nearMissProblem } from './near-misses.js';
import { parseCondition } from './parse-condition.js';
import { readResult } from './read-result.js';
import type { NotRun } from './read-result.js';
import { excerpt, plainText } from '../../model/records/workflows/result-values.js';

/** A condition is true, false, unknown because a step has no result (`skipped`), or an error (`failed`). */
export type Truth = boolean | NotRun;

/**
 * Evaluates a step's `when`. Returns undefined if the step may run. The step fails if the outcome would be the opposite
 * had its near misses counted as equal.
 */
export function evaluateCondition(
  parts: ChildrenEntry,
  when: string,
  featureLevel: number,
  inputs: RunInputs | undefined,
): NotRun | undefined {
  const condition = parseCondition(when);
  if (condition.kind === 'invalid') return undefined;

  const isExact = featureLevel >= WORKFLOW_CORRECTIONS_LEVEL;
  const refusesNearMisses = featureLevel >= NEAR_MISSES_LEVEL;
  const valuesRead = new Map<string, string>();
  const nearMisses = new Map<Comparison, string>();
  const compare = (comparison: Comparison): Truth => {
    const isParameter = readsParameter(parts.steps, comparison);
    const value = isParameter ? readParameter(inputs, comparison) : readResult(parts, comparison, featureLevel);
    if (typeof value !== 'string') {
      if (value.state !== 'skipped' || isParameter || featureLevel < FAILED_SOURCES_LEVEL) return value;
      const answer = compareWithFailure(parts, comparison);
      if (typeof answer === 'boolean') valuesRead.set(pathText(comparison), 'a failure');
      return answer ?? value;
    }
    valuesRead.set(pathText(comparison), excerpt(value));
    const isQuoted = comparison.isQuoted || (isParameter && isTextParameter(inputs, comparison));
    const text = refusesNearMisses && asksIfEmpty(comparison, value) ? '' : plainText(value);
    const holds = comparisonHolds({ ...comparison, isQuoted }, text, isExact);
    if (holds === undefined) {
      return { state: 'failed', reason: `${comparison.text} needs a number, not ${excerpt(value)}` };
    }
    const problem = refusesNearMisses ? nearMissProblem(comparison, value, holds) : undefined;
    if (problem !== undefined) nearMisses.set(comparison, problem);
    return holds;
  };
  const truth = truthOf(condition, compare);

  const [problem] = nearMisses.values();
  if (problem !== undefined && typeof truth === 'boolean') {
    const asMeant = truthOf(condition, (comparison) => {
      const holds = compare(comparison);
      return nearMisses.has(comparison) ? !holds : holds;
    });
    if (asMeant === !truth) return { state: 'failed', reason: problem };
  }
  if (truth === true) return undefined;
  if (truth !== false) return truth;
  if (condition.kind === 'comparison') {
    return { state: 'skipped', reason: `${when} is not true of ${valuesRead.get(pathText(condition))}` };
  }
  const values = [...valuesRead].map(([path, value]) => `${path} is ${value}`);
  return { state: 'skipped', reason: `${excerpt(when)} is not true: ${values.join(', ')}` };
}

/** Whether a whole result that is empty, and so is read as `null`, is being compared with `""`. */
function asksIfEmpty({ path, literal }: Comparison, json: string): boolean {
  return path.length === 0 && literal === '' && json === 'null';
}

/**
 * Evaluates from left to right, and stops at the first error or as soon as the answer is known. An unknown operand
 * behaves like NULL in SQL: `unknown or true` is true, `unknown and false` is false, and anything else stays unknown.
 */
export function truthOf(condition: Condition, compare: (comparison: Comparison) => Truth): Truth {
  if (condition.kind === 'comparison') return compare(condition);
  if (condition.kind === 'not') {
    const truth = truthOf(condition.operand, compare);
    return typeof truth === 'boolean' ? !truth : truth;
  }
  const decisive = condition.kind === 'or';
  let unknown: NotRun | undefined;
  for (const operand of condition.operands) {
    const truth = truthOf(operand, compare);
    if (truth === decisive) return truth;
    if (typeof truth === 'boolean') continue;
    if (truth.state === 'failed') return truth;
    unknown ??= truth;
  }
  return unknown ?? !decisive;
}

/**
 * Compares two numbers numerically, and anything else as text. For `==` and `!=`, a quoted literal is always text.
 * Returns undefined if `<` or `>` is applied to a value that is not a number.
 */
export function comparisonHolds(
  { sign, literal, isQuoted }: Comparison,
  value: string,
  isExact: boolean,
): boolean | undefined {
  if (value === literal) return signHolds(sign, 0);
  const isText = isExact && isQuoted && !isOrdering(sign);
  if (!isText && isDecimal(value) && isDecimal(literal)) {
    return signHolds(sign, isExact ? compareDecimals(value, literal) : Number(value) - Number(literal));
  }
  return isOrdering(sign) ? undefined : sign === '!=';
}
