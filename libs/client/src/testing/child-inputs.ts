import type { WirePartInput } from '@synod/wire';
import { asJson } from '../worker/stored-values/stored-inputs.js';
import { allowsFailedItems, hasItems, hasSucceeded, outcomesText } from './allowed-failures.js';
import { needsOf } from './check-workflow.js';
import { clusterRules } from './cluster-rules.js';
import { hasFinished, inputsOf, type TestJob } from './test-job.js';

/** Returns the steps that a step directly depends on, each with the outcome that is needed. */
export function neededSteps({ place }: TestJob): (readonly [needed: TestJob, end: string])[] {
  if (place?.step === undefined) return [];
  const { spec, children = [] } = place.parent;
  const needs = needsOf(place.step, spec.workflow?.steps ?? []);
  return children
    .filter((other) => Object.hasOwn(needs, nameOf(other)))
    .map((other) => [other, needs[nameOf(other)] ?? '']);
}

/** Returns a step and all steps that it depends on, directly or not. */
export function earlierSteps(step: TestJob): Set<TestJob> {
  const reached = new Set([step]);
  for (const later of reached) {
    for (const [needed] of neededSteps(later)) reached.add(needed);
  }
  return reached;
}

/** The name of a step, or the index of an array task. */
export function nameOf({ job }: TestJob): string {
  return job.part ?? '';
}

/** Returns what a step or an array task receives besides its spec, or null for any other job. */
export function partInputOf(child: TestJob): WirePartInput | null {
  if (child.place === undefined) return null;
  const { parent, index, step, item } = child.place;
  const input = {
    parent: parent.job.jobId,
    step: '',
    index: 0,
    size: 0,
    results: {},
    storedResults: [],
    outputs: [],
    maskedResults: [],
  };
  if (step !== undefined) return { ...input, step: step.name, results: resultsBefore(child) };
  parent.sharedInput ??= partInputOf(parent);
  const task = { ...input, ...parent.sharedInput, index, size: parent.children?.length ?? 0 };
  return item === undefined ? task : { ...task, item };
}

/** Returns the results of the steps that a step depends on, directly or not. */
function resultsBefore(step: TestJob): Record<string, string> {
  const results: [name: string, text: string][] = [];
  for (const earlier of earlierSteps(step)) {
    if (earlier === step || !hasResult(earlier)) continue;
    results.push([nameOf(earlier), resultText(earlier, hasItems(step) || allowsFailedItems(earlier))]);
    if (allowsFailedItems(earlier)) results.push([`${nameOf(earlier)}.outcomes`, outcomesText(earlier)]);
  }
  return Object.fromEntries(results);
}

/** A step whose items may fail has a result even if all did. */
function hasResult(step: TestJob): boolean {
  return hasSucceeded(step) || (hasFinished(step) && allowsFailedItems(step));
}

/** The result of an array is the JSON list of its tasks' results. With `keepsGaps`, a skipped item is `null` there. */
function resultText({ job, children }: TestJob, keepsGaps = true): string {
  if (children === undefined) return Buffer.from(job.attempts.at(-1)?.result ?? '').toString();
  const listed = children.filter((child) => keepsGaps || !child.job.skipped);
  return `[${listed.map((child) => (hasSucceeded(child) ? asJson(resultText(child)) : 'null')).join()}]`;
}

function hasStoredResult({ job, children }: TestJob): boolean {
  return children?.some(hasStoredResult) ?? Boolean(job.attempts.at(-1)?.resultRef);
}

/** Why a step doesn't run. */
export interface NotRun {
  readonly state: 'skipped' | 'cancelled' | 'failed';
  readonly reason: string;
}

/** Reads the items of a step from the path in its `forEach`. An item that is to be skipped is undefined. */
export function readItems(step: TestJob, forEach: string): readonly (string | undefined)[] | NotRun {
  const [source = '', ...path] = forEach.split('.');
  const [earlier] = neededSteps(step).find(([needed]) => nameOf(needed) === source) ?? [];
  if (earlier !== undefined && !hasResult(earlier)) {
    return { state: 'skipped', reason: `${source} has no result` };
  }
  if (earlier !== undefined && hasStoredResult(earlier)) {
    return { state: 'failed', reason: `the result of ${source} is in the value store, where forEach can't read it` };
  }
  const hasFailed = (index: number): boolean => {
    const item = earlier?.children?.[index];
    return item !== undefined && !hasSucceeded(item);
  };
  if (hasFailed(Number(path[0]))) return { state: 'skipped', reason: `${source}.${path[0]} has no result` };
  const json = earlier === undefined ? parametersText(step) : asJson(resultText(earlier));
  const value = clusterRules.valueAt(json, path);
  if (value === undefined) return { state: 'failed', reason: `the result of ${source} has no ${path.join('.')}` };
  const items = clusterRules.readItems(forEach, value, clusterRules.MAX_FEATURE_LEVEL);
  if ('state' in items || path.length > 0) return items;
  const withGaps = items.map((item, index) => (hasFailed(index) ? undefined : item));
  return withGaps.some((item) => item !== undefined) ? withGaps : [];
}

/** Returns the parameters of a step's run as a JSON object. */
function parametersText(step: TestJob): string {
  return JSON.stringify(Object.fromEntries(inputsOf(step).params.map(({ name, value }) => [name, value])));
}
