import { isDeepStrictEqual } from 'node:util';
import type { DefinitionChange, JobSpec } from '@synod/client';
import { allStepsOf, isFields, type Fields } from '@synod/job-file';
import { writtenForm } from './written-form.js';
import { SECRET_MASK } from '../text/secret-mask.js';

/** One setting that a change adds, removes or replaces. A side that is absent or at its default is undefined. */
export interface Difference {
  /** The keys that lead to the setting, such as `jobs.load.env.REGION`. */
  readonly path: string;
  readonly before?: unknown;
  readonly after?: unknown;
}

interface Leaf extends Omit<Difference, 'path'> {
  readonly keys: readonly string[];
}

/** The settings that the steps of a workflow inherit. The cluster stores a copy in each step. */
const INHERITED_KEYS = ['env', 'cwd', 'secrets', 'secretEnv', 'files'];

/** Lists the settings that a change creates or updates. A deletion has none. */
export function differencesOf({ action, before, after }: DefinitionChange): Difference[] {
  if (after === undefined || (action === 'update' && before === undefined)) return [];
  // A new definition's set is what the command line or the file says, so it isn't repeated.
  const shown = before === undefined ? { ...after, set: undefined } : after;
  const leaves = compare(before && writtenForm(before), writtenForm(shown), []);
  const merged = after.schedule === undefined ? leaves : mergeInherited(leaves, after.schedule.job);
  return merged.map(({ keys, ...sides }) => ({ path: keys.join('.'), ...sides }));
}

function compare(before: unknown, after: unknown, keys: readonly string[]): Leaf[] {
  if (before instanceof Map || after instanceof Map) return compareSteps(stepsIn(before), stepsIn(after), keys);
  if (isMappingOrAbsent(before) && isMappingOrAbsent(after)) {
    const left = new Map(Object.entries(before ?? {}));
    const right = new Map(Object.entries(after ?? {}));
    const names = new Set([...right.keys(), ...left.keys()]);
    // An empty mapping, as in `wait: {}`, has no setting that would show it.
    if (names.size === 0 && keys.length > 0 && (before === undefined) !== (after === undefined))
      return [{ keys, before, after }];
    return [...names].flatMap((name) => compare(left.get(name), right.get(name), [...keys, name]));
  }
  if (isDeepStrictEqual(before, after)) return [];
  // A value that becomes secret, or stops being secret, is probably the same on both sides.
  if (before === SECRET_MASK && after !== undefined) return [{ keys, before, after: '(no longer secret)' }];
  if (after === SECRET_MASK && before !== undefined) return [{ keys, before: '(not secret)', after }];
  return [{ keys, before, after }];
}

type Steps = ReadonlyMap<string, Fields>;

function compareSteps(before: Steps, after: Steps, keys: readonly string[]): Leaf[] {
  const orderOf = (steps: Steps) => [...steps.keys()].filter((name) => before.has(name) && after.has(name));
  return [
    ...compare(orderOf(before), orderOf(after), keys),
    ...[...after].flatMap(([name, step]) => compare(before.get(name), step, [...keys, name])),
    ...[...before.keys()].filter((name) => !after.has(name)).map((name) => ({ keys: [...keys, name], before: '…' })),
  ];
}

/** Replaces a difference that all command steps have by one difference of the workflow, where it was written. */
function mergeInherited(leaves: readonly Leaf[], job: JobSpec): Leaf[] {
  const commandSteps = allStepsOf(job).filter((step) => step.job.exec !== undefined).length;
  const identities = leaves.map(({ keys, before, after }) => {
    const own = keysInStep(keys);
    return keys[0] === 'jobs' && INHERITED_KEYS.includes(own[0] ?? '')
      ? JSON.stringify([own, before, after])
      : undefined;
  });
  const counts = new Map<string | undefined, number>();
  for (const identity of identities) counts.set(identity, (counts.get(identity) ?? 0) + 1);
  const merged = new Map<string, Leaf>();
  const others: Leaf[] = [];
  for (const [index, leaf] of leaves.entries()) {
    const identity = identities[index];
    if (identity === undefined || commandSteps < 2 || counts.get(identity) !== commandSteps) others.push(leaf);
    else merged.set(identity, { ...leaf, keys: keysInStep(leaf.keys) });
  }
  const isOfStep = ({ keys }: Leaf) => keys[0] === 'jobs';
  const ofSteps = mergeInNestedSteps(others.filter(isOfStep), job);
  return [...others.filter((leaf) => !isOfStep(leaf)), ...merged.values(), ...ofSteps];
}

/** Merges the differences inside each step that is a workflow. The keys of each leaf begin with a step's name. */
function mergeInNestedSteps(leaves: readonly Leaf[], { workflow }: JobSpec): Leaf[] {
  const jobs = new Map(workflow?.steps.map(({ name, job }) => [name, job]));
  const byStep = new Map<string, Leaf[]>();
  for (const leaf of leaves) {
    const [, name = ''] = leaf.keys;
    const ofStep = byStep.get(name) ?? [];
    ofStep.push(leaf);
    byStep.set(name, ofStep);
  }
  return [...byStep].flatMap(([name, ofStep]) => {
    const job = jobs.get(name);
    if (job?.workflow === undefined) return ofStep;
    const inner = ofStep.map((leaf) => ({ ...leaf, keys: leaf.keys.slice(2) }));
    return mergeInherited(inner, job).map((leaf) => ({ ...leaf, keys: ['jobs', name, ...leaf.keys] }));
  });
}

/** Drops the keys that lead to a step at any level, such as `jobs.each.jobs.load`. */
function keysInStep(keys: readonly string[]): readonly string[] {
  return keys[0] === 'jobs' ? keysInStep(keys.slice(2)) : keys;
}

function stepsIn(value: unknown): Steps {
  return value instanceof Map ? (value as Steps) : new Map();
}

function isMappingOrAbsent(value: unknown): value is Fields | undefined {
  return value === undefined || isFields(value);
}
