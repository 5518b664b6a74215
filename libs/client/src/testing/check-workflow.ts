import type { WireJobSpec, WireStep } from '@synod/wire';
import { invalid } from '../convert/checks.js';
import { clientError, type SynodClientError } from '../errors.js';
import { refusedValue } from '../values/text-of.js';

/** The largest array that a test client runs. The limit is low because the client creates all tasks at once. */
const MAX_ARRAY_SIZE = 10_000;
const NEEDED_ENDS: readonly string[] = ['succeeded', 'ran', 'failed', 'finished'];

/**
 * Refuses a workflow or an array that a test client can't run as a cluster would, or that could never finish.
 * @throws SynodClientError `unimplemented` or `invalidArgument`
 */
export function checkChildJobs(spec: WireJobSpec): void {
  if (spec.broadcast) throw needsCluster('a broadcast');
  if (spec.array && !spec.handler) throw needsCluster('an array without a handler');
  if (spec.array?.size === 0) throw invalid('array.size', 'must be at least 1');
  if ((spec.array?.size ?? 0) > MAX_ARRAY_SIZE) throw needsCluster(`an array of more than ${MAX_ARRAY_SIZE} tasks`);
  if (spec.workflow) checkSteps(spec.workflow.steps);
  if (spec.onFailure) checkChildJobs(spec.onFailure);
}

/** Returns what a step waits for. The step that its `forEach` reads is among them. */
export function needsOf({ needs, forEach }: WireStep, steps: readonly WireStep[]): Readonly<Record<string, string>> {
  const [source = ''] = forEach.split('.');
  const readsParameter = source === 'params' && !steps.some(({ name }) => name === source);
  return source === '' || readsParameter ? needs : { [source]: 'succeeded', ...needs };
}

function checkSteps(steps: readonly WireStep[]): void {
  if (steps.length === 0) throw invalid('workflow.steps', 'is empty: give at least one');
  const names = new Set<string>();
  for (const [index, { name, job, when }] of steps.entries()) {
    const field = `workflow.steps[${index}]`;
    if (!/^[\w-]{1,64}$/.test(name)) throw invalid(`${field}.name`, 'must be up to 64 letters, digits, "_" and "-"');
    if (names.has(name)) throw invalid(`${field}.name`, `is ${name}, like that of an earlier step`);
    names.add(name);
    if (job?.workflow) throw invalid(`${field}.job`, 'is a workflow: workflows do not nest');
    if (job?.onFailure) throw invalid(`${field}.job.onFailure`, 'is not for steps');
    if (job?.uniqueKey) throw invalid(`${field}.job.uniqueKey`, 'is not for steps');
    if (!job?.handler) throw needsCluster(`the step ${name}, which has no handler`);
    if (when !== '') throw needsCluster(`the step ${name}, which has \`when\``);
    checkChildJobs(job);
  }
  for (const [index, step] of steps.entries()) {
    const field = `workflow.steps[${index}].needs`;
    for (const [needed, end] of Object.entries(needsOf(step, steps))) {
      if (!names.has(needed)) throw invalid(field, `names ${needed}, which is no step`);
      if (!NEEDED_ENDS.includes(end))
        throw invalid(field, `must be succeeded, ran, failed or finished, not ${refusedValue(end)}`);
    }
  }
  checkCycles(steps);
}

function checkCycles(steps: readonly WireStep[]): void {
  const blocked = new Map(steps.map((step) => [step.name, Object.keys(needsOf(step, steps))]));
  while (blocked.size > 0) {
    const sizeBefore = blocked.size;
    for (const [name, needs] of blocked) {
      if (!needs.some((needed) => blocked.has(needed))) blocked.delete(name);
    }
    if (blocked.size === sizeBefore) throw invalid('workflow.steps', `have a cycle: ${[...blocked.keys()].join(', ')}`);
  }
}

function needsCluster(what: string): SynodClientError {
  return clientError('unimplemented', `a TestClient can't run ${what}: use synod dev`);
}
