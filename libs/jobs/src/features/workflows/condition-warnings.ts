import { ChildStates } from '../../model/records/workflows/child-states.js';
import type { PartState } from '../../model/records/workflows/child-states.js';
import { isOrdering } from '../../model/records/workflows/comparison.js';
import { comparisonsOf, pathText } from '../../model/records/workflows/conditions.js';
import type { Comparison, Condition } from '../../model/records/workflows/conditions.js';
import type { Step } from '../../model/records/jobs/job.js';
import type { RunInputs } from '../../model/records/workflows/parameter.js';
import { asJson, excerpt, plainText, valueAt } from '../../model/records/workflows/result-values.js';
import { storedResultAt } from '../../model/records/values/kept-values.js';
import { graphOf } from '../../model/records/workflows/step-graph.js';
import type { ChildNote, ChildrenRecord } from '../../model/records/workflows/workflow.js';
import { comparisonHolds, truthOf } from './evaluate-condition.js';
import type { Truth } from './evaluate-condition.js';
import { adviceFor, nearMiss } from './near-misses.js';
import { parseCondition } from './parse-condition.js';
import { isTextParameter, parameterAt, readsParameter } from './read-parameter.js';

// These warnings are worked out whenever a workflow is read, and never stored. So they decide nothing, need no feature
// level, and also explain the runs of earlier versions.

const MAX_WARNINGS = 100;
/** Bounds the work of one read: the characters of the conditions and of the results that are examined. */
const MAX_READ_UNITS = 2 ** 19;
/** Parsing a condition takes about as long as reading this many characters. */
const CONDITION_UNITS = 200;

const UNKNOWN: Truth = { state: 'skipped', reason: '' };

/** What one comparison found. */
interface Reading {
  readonly truth: Truth;
  /** Set if the value nearly equals the literal. */
  readonly miss?: { readonly finding: string; readonly advice: string };
  /** Set if the value is missing for a recognizable reason. */
  readonly missingHint?: string | undefined;
}

/**
 * Returns a warning for each step whose `when` was decided by a near miss, such as the result `True` in a comparison
 * with `"true"`. The keys are the steps' indexes.
 */
export function conditionWarnings(
  parts: ChildrenRecord,
  steps: readonly Step[],
  inputs: RunInputs | undefined,
): ReadonlyMap<number, string> {
  const warnings = new Map<number, string>();
  if (steps.every(({ when }) => when === undefined)) return warnings;
  const reader = new ConditionReader(parts, steps, inputs);
  for (const index of reader.decidedSteps()) {
    if (warnings.size === MAX_WARNINGS || reader.readUnits > MAX_READ_UNITS) break;
    const warning = reader.warningOf(index);
    if (warning !== undefined) warnings.set(index, warning);
  }
  return warnings;
}

class ConditionReader {
  readUnits = 0;
  private readonly states: ChildStates;
  private readonly notes: ReadonlyMap<number, ChildNote>;

  constructor(
    parts: ChildrenRecord,
    private readonly steps: readonly Step[],
    private readonly inputs: RunInputs | undefined,
  ) {
    this.states = new ChildStates(parts.size, parts.states);
    this.notes = new Map(parts.notes.map((note) => [note.index, note]));
  }

  /** Lists the steps whose condition has been evaluated. Those that didn't run come first, because they matter most. */
  decidedSteps(): number[] {
    const conditional = this.steps.flatMap(({ when }, index) => (when === undefined ? [] : [index]));
    const notRun: readonly PartState[] = ['skipped', 'failed'];
    return [
      ...conditional.filter((index) => !this.hasJob(index) && notRun.includes(this.states.get(index))),
      ...conditional.filter((index) => this.hasJob(index)),
    ];
  }

  warningOf(index: number): string | undefined {
    const when = this.steps[index]?.when ?? '';
    this.readUnits += CONDITION_UNITS + when.length;
    const condition = parseCondition(when);
    if (condition.kind === 'invalid') return undefined;
    const readings = new Map(comparisonsOf(condition).map((comparison) => [comparison, this.read(comparison)]));
    const hasRun = this.hasJob(index);
    if (!hasRun && this.states.get(index) === 'failed') {
      return [...readings.values()].find(({ missingHint }) => missingHint !== undefined)?.missingHint;
    }
    const miss = decisiveMiss(condition, readings, hasRun);
    return miss && `${miss.finding}, so the step ${hasRun ? 'was not skipped' : 'was skipped'}: ${miss.advice}`;
  }

  private hasJob(index: number): boolean {
    return Boolean(this.notes.get(index)?.jobId);
  }

  private read(comparison: Comparison): Reading {
    const { step, sign, literal } = comparison;
    const isParameter = readsParameter(this.steps, comparison);
    const source = isParameter ? this.parameterOf(comparison) : this.resultOf(comparison);
    if (source === undefined) return { truth: UNKNOWN };
    this.readUnits += source.length;
    const json = asJson(source);
    const fields = comparison.path.slice(isParameter ? 1 : 0);
    const value = valueAt(json, fields);
    if (value === undefined) return { truth: UNKNOWN, missingHint: missingFieldHint(comparison, json, fields) };

    const isQuoted = comparison.isQuoted || (isParameter && isTextParameter(this.inputs, comparison));
    const truth = comparisonHolds({ ...comparison, isQuoted }, plainText(value), true) ?? UNKNOWN;
    const isUnequal = !isOrdering(sign) && truth === (sign === '!=');
    if (!isUnequal) return { truth };
    const path = excerpt(pathText(comparison));
    if (source.trim() === '' && (sign !== '!=' || nearMiss(value, literal) !== undefined)) {
      const advice = 'a command writes its result to the file $SYNOD_RESULT, and an empty result is compared as null';
      return { truth, miss: { finding: `${path} is null, because ${step} has written no result`, advice } };
    }
    const difference = nearMiss(value, literal);
    if (difference === undefined) return { truth };
    const finding = `${path} is ${excerpt(value)}, which ${difference}`;
    return { truth, miss: { finding, advice: adviceFor(comparison, value) } };
  }

  private parameterOf(comparison: Comparison): string | undefined {
    const parameter = parameterAt(this.inputs, comparison);
    return parameter && JSON.stringify(parameter.value);
  }

  private resultOf({ step, path }: Comparison): string | undefined {
    const index = graphOf(this.steps).indexOf.get(step);
    if (index === undefined || this.states.get(index) !== 'succeeded') return undefined;
    const note = this.notes.get(index);
    if (note === undefined) return '';
    return storedResultAt(note, path) === undefined ? note.result : undefined;
  }
}

/** Returns a near miss if the condition would have had the other outcome, had its near misses counted as equal. */
function decisiveMiss(
  condition: Condition,
  readings: ReadonlyMap<Comparison, Reading>,
  outcome: boolean,
): Reading['miss'] {
  const asEvaluated = (comparison: Comparison): Truth => readings.get(comparison)?.truth ?? UNKNOWN;
  const asMeant = (comparison: Comparison): Truth =>
    readings.get(comparison)?.miss === undefined ? asEvaluated(comparison) : !asEvaluated(comparison);
  if (truthOf(condition, asEvaluated) !== outcome || truthOf(condition, asMeant) !== !outcome) return undefined;
  return [...readings.values()].find(({ miss }) => miss !== undefined)?.miss;
}

function missingFieldHint(comparison: Comparison, json: string, fields: readonly string[]): string | undefined {
  const missing = `${excerpt(pathText(comparison))} is missing in ${excerpt(json)}`;
  if (json === 'null') return `${missing}: a command writes its result to the file $SYNOD_RESULT`;
  if (/^"\s*[[{]/.test(json) && valueAt(json, fields.slice(0, 1)) === undefined) {
    return `${missing}: write valid JSON with double quotes (json.dumps in Python)`;
  }
  const inLowerCase = fields.map((field) => field.toLowerCase());
  if (valueAt(json.toLowerCase(), inLowerCase) === undefined) return undefined;
  return `${missing}: write the field's name in the same upper and lower case`;
}
