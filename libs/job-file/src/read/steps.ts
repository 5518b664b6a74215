import type { NeededEnd, Resources, StepSpec, WorkflowTaskSpec } from '@synod/client';
import { Literal } from '@synod/config';
import { errorAt } from '../notices/finding.js';
import { record } from '../notices/record-findings.js';
import { parseAmount } from '../values/limits.js';
import { parseArray } from './arrays.js';
import { flag, isExtensionKey, isFields, malformed, parsed, scalar, textMap } from './fields.js';
import type { Fields, Reader } from './fields.js';
import type { FilePlace } from './file-place.js';
import { NESTED_KEYS, ORDER_KEYS, STEP_KEYS, TASK_KEYS } from './job-keys.js';
import { jsonText } from './json-text.js';
import {
  isNestedStep,
  namesFile,
  parseNestedStep,
  refuseUnknownSources,
  type NestingJobReader,
} from './nested-steps.js';
import type { Nesting } from './nesting.js';
import { rememberPlace } from './step-places.js';

/** One job from a job file, before its fields are parsed. */
export interface ListedJob {
  readonly fields: unknown;
  readonly place: FilePlace;
}

/** Lists the jobs under the key `jobs`, whose value may be a list, a mapping by name, or a single job. */
export function listedJobs(jobs: unknown, place: FilePlace): readonly ListedJob[] {
  if (Array.isArray(jobs)) return jobs.map((fields: unknown, index) => ({ fields, place: place.at(index, '') }));
  if (!isFields(jobs) || !isByName(jobs)) return [{ fields: jobs, place }];
  checkMisplacedAnchors(jobs, place);
  return Object.entries(jobs).map(([name, job]) => {
    if (isFields(job) && 'name' in job) throw malformed(place.at(name), 'has its name already: remove the key name');
    return { fields: isFields(job) ? { ...job, name } : job, place: place.at(name, '') };
  });
}

/** Under `jobs`, a key that begins with `x-` names a job. It was meant for an anchor if it lacks a task, or shares it. */
function checkMisplacedAnchors(jobs: Fields, place: FilePlace): void {
  const taskOf = (job: unknown) => (isFields(job) ? TASK_KEYS.map((key) => job[key]).find(Boolean) : undefined);
  const otherTasks = new Set(
    Object.keys(jobs)
      .filter((name) => !isExtensionKey(name))
      .flatMap((name) => [taskOf(jobs[name])].filter(Boolean)),
  );
  const advice = 'because it stands under jobs: to hold an anchor, move it beside that key';
  for (const name of Object.keys(jobs).filter(isExtensionKey)) {
    if (!hasTask(jobs[name])) throw malformed(place.at(name), `is read as a job, ${advice}`);
    if (otherTasks.has(taskOf(jobs[name]))) record(place.called(name), [errorAt([name], `runs as a job, ${advice}`)]);
  }
}

/**
 * True if the value of `jobs` in a job file is a mapping from names to jobs, and false if it is a single job. The
 * presence of a task key such as `http` doesn't settle this, because `http` could also be the name of a job in the
 * mapping.
 */
function isByName(jobs: Fields): boolean {
  return hasTask(jobs) ? Object.values(jobs).every(hasTask) : Object.values(jobs).some(isFields);
}

function hasTask(job: unknown): boolean {
  if (!isFields(job)) return false;
  // An image is a task by itself. With `command` beside it, the mapping is not a job but the value of `exec`.
  return TASK_KEYS.some((key) => key in job) || (typeof job['image'] === 'string' && !('command' in job));
}

/**
 * True if the jobs of a job file form a workflow. That is the case if any job has one of the `ORDER_KEYS`, such as
 * `needs`, has a key that only a nested step can have, or has `wait` and a `name`. It is also the case if there are
 * several jobs and at least one has a `name`.
 */
export function isWorkflow(jobs: readonly ListedJob[]): boolean {
  const keys = [...(jobs.length > 1 ? STEP_KEYS : ORDER_KEYS), ...NESTED_KEYS];
  const isStep = (job: Fields): boolean =>
    keys.some((key) => key in job) || namesFile(job) || ('wait' in job && 'name' in job);
  return jobs.some(({ fields }) => isFields(fields) && isStep(fields));
}

export function parseWorkflow(
  jobs: readonly ListedJob[],
  place: FilePlace,
  parseJob: NestingJobReader,
  outer: Nesting,
): WorkflowTaskSpec {
  const nesting = outer.enter(jobs.length, place);
  const steps = jobs.map((job, index) => parseStep(job, index, parseJob, nesting));
  const names = new Set(steps.map(({ name }) => name));
  for (const step of steps) refuseUnknownSources(step, names);
  return { steps };
}

function parseStep(
  { fields, place: unnamed }: ListedJob,
  index: number,
  parseJob: NestingJobReader,
  nesting: Nesting,
): StepSpec {
  if (!isFields(fields))
    throw malformed(unnamed.called(`step ${index + 1}`), 'is not a mapping with a key exec, script, http or handler');
  const { name: given = `step${index + 1}`, needs, when, forEach, always: givenAlways, allowFailure, ...own } = fields;
  const name = scalar(given, unnamed.at('name'));
  const at = unnamed.called(`step ${name}`);
  const { job, place } = isNestedStep(own)
    ? parseNestedStep(own, at, parseJob, nesting)
    : { job: parseJob(own, at, 'step', nesting), place: at };
  const always = givenAlways !== undefined && flag(givenAlways, place.at('always'));
  const step = {
    name,
    job,
    ...(needs === undefined ? {} : { needs: needsOf(needs, always ? 'finished' : 'succeeded', place.at('needs')) }),
    ...(when === undefined ? {} : { when: filled(when, place.at('when')) }),
    ...(forEach === undefined ? {} : loopOf(forEach, place.at('forEach'))),
    ...(always ? { always } : {}),
    ...(allowFailure !== undefined && flag(allowFailure, place.at('allowFailure')) && { allowFailure: true }),
  };
  rememberPlace(step, place);
  return step;
}

/**
 * Parses a step's `needs`: the steps that it depends on, each with a required outcome. A step name without an outcome
 * gets `defaultEnd`. Outcomes are not checked here, because the coordinator validates them.
 */
function needsOf(needs: unknown, defaultEnd: NeededEnd, place: FilePlace): Record<string, NeededEnd> {
  const pairs = [needs]
    .flat()
    .flatMap((need) => (isFields(need) ? Object.entries(textMap(need, place)) : [[scalar(need, place), defaultEnd]]));
  return Object.fromEntries(pairs) as Record<string, NeededEnd>;
}

function loopOf(forEach: unknown, place: FilePlace): Pick<StepSpec, 'forEach' | 'items'> {
  if (!Array.isArray(forEach)) return { forEach: filled(forEach, place) };
  if (forEach.length === 0) throw malformed(place, 'is empty: give items, or leave the step out');
  return {
    items: forEach.map((item: unknown) =>
      typeof item === 'string' || item instanceof Literal ? scalar(item, place) : jsonText(item, place),
    ),
  };
}

function filled(value: unknown, place: FilePlace): string {
  const text = scalar(value, place);
  if (text === '') throw malformed(place, 'is empty: name a result, or leave the key out');
  return text;
}

/** The parsers for the job-file keys that configure arrays, broadcasts, resources and constraints. */
export const DEMAND_READERS: Readonly<Record<string, Reader>> = {
  broadcast: flag,
  waitForWorker: flag,
  constraints: (value, place) => [value].flat().map((text) => scalar(text, place)),
  array: parseArray,
  resources: parseResources,
};

export function parseResources(value: unknown, place: FilePlace): Resources {
  if (!isFields(value)) throw malformed(place, 'needs a mapping, such as {cpu: 2, memory: 512Mi}');
  return Object.fromEntries(
    Object.entries(value).map(([name, amount]) => [
      name,
      parsed(amount, place.at(name), (text) => parseAmount(name, text)),
    ]),
  );
}
