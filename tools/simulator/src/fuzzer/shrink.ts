import type { Fault } from './fault.js';
import type { Action, Script, Step } from './script.js';

export interface Failure {
  readonly script: Script;
  readonly fault: Fault;
}

type Path = readonly (string | number)[];

/** The most scripts that are run to shrink one failure. */
const MAX_RUNS = 10_000;

/**
 * Reduces a failing script to a smaller one with the same kind of fault. It removes all actions of a type, then
 * actions by halves down to single ones, and then limits and the fields of requests, until nothing more can go.
 */
export async function shrink(failure: Failure, run: (script: Script) => Promise<Fault | undefined>): Promise<Failure> {
  let smallest = failure;
  let runs = 0;
  const accepts = async (script: Script): Promise<boolean> => {
    runs += 1;
    const fault = runs > MAX_RUNS ? undefined : await run(script);
    if (fault?.kind !== failure.fault.kind) return false;
    smallest = { script, fault };
    return true;
  };

  for (let before: Failure | undefined; before !== smallest;) {
    before = smallest;
    for (const type of new Set(actionsOf(smallest.script).map((action) => action.type))) {
      await accepts(keeping(smallest.script, (action) => action.type !== type));
    }
    for (let size = Math.ceil(actionsOf(smallest.script).length / 2); size >= 1; size = Math.floor(size / 2)) {
      for (let end = actionsOf(smallest.script).length; end > 0; end -= size) {
        const removed = new Set(actionsOf(smallest.script).slice(Math.max(0, end - size), end));
        await accepts(keeping(smallest.script, (action) => !removed.has(action)));
      }
    }
    // After a removal, the same position is tried again, because the later details have moved up.
    for (let index = 0; index < detailsOf(smallest.script).length;) {
      const path = detailsOf(smallest.script)[index] as Path;
      if (!(await accepts(without(smallest.script, path) as Script))) index += 1;
    }
  }
  return smallest;
}

function actionsOf({ steps }: Script): readonly Action[] {
  return steps.flatMap(({ actions }) => actions);
}

function keeping(script: Script, isKept: (action: Action) => boolean): Script {
  const filtered = script.steps.map((step) => ({ ...step, actions: step.actions.filter(isKept) }));
  return { ...script, steps: filtered.filter(({ actions }) => actions.length > 0) };
}

function detailsOf({ options, steps }: Script): readonly Path[] {
  // The group's id is part of each job id.
  const limits = Object.keys(options).filter((name) => name !== 'groupId');
  return [
    ...limits.map((name) => ['options', name]),
    ...steps.flatMap((step, index) => detailsOfStep(step).map((path) => ['steps', index, ...path])),
  ];
}

/** Returns what a step can lack and still be run: its sender, any part of a request, and items of an input's lists. */
function detailsOfStep({ slot: _slot, atMs: _atMs, actions, ...sender }: Step): readonly Path[] {
  const ofActions = actions.flatMap(({ input }, index) =>
    Object.entries(input).flatMap(([name, value]: [string, unknown]) => {
      const path = ['actions', index, 'input', name];
      if (name === 'request') return pathsBelow(value, path);
      return Array.isArray(value) ? value.map((_, item) => [...path, item]) : [];
    }),
  );
  return [...Object.keys(sender).map((name) => [name]), ...ofActions];
}

function pathsBelow(value: unknown, path: Path): readonly Path[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => [[...path, name], ...pathsBelow(inner, [...path, name])]);
}

/** Returns a copy of a JSON value without the field or item at the path. */
function without(value: unknown, [name, ...rest]: Path): unknown {
  const entries = Object.entries(value as object).flatMap(([key, inner]: [string, unknown]) => {
    if (key !== String(name)) return [[key, inner] as const];
    return rest.length === 0 ? [] : [[key, without(inner, rest)] as const];
  });
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}
