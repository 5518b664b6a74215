// Defines the "places" in which a mutant (a deliberate bug) is tested. A place is a simulation or a set of tests. Most
// places are expected to catch the bug. The simulations without faults are expected to miss it.

/**
 * The simulations in which a mutant (a deliberate bug) can be tested. Each runs one random seed after another until a
 * seed fails. `share` is the fraction of the configured number of seeds that the simulation runs. Slower simulations
 * get a smaller share: a scheduler seed takes ten times as long as a consensus seed.
 */
export const SIMULATOR = Object.freeze({ kind: 'simulator', world: 'consensus', share: 1 });
export const SCHEDULER = Object.freeze({ kind: 'simulator', world: 'scheduler', share: 0.1 });
export const SIGNALS = Object.freeze({ kind: 'simulator', world: 'signals', share: 0.05 });
export const PARAMETERS = Object.freeze({ kind: 'simulator', world: 'parameters', share: 0.05 });
export const WORKFLOWS = Object.freeze({ kind: 'simulator', world: 'workflows', share: 0.05 });
export const DURABLE_STEPS = Object.freeze({ kind: 'simulator', world: 'durable-steps', share: 0.05 });
export const RACES = Object.freeze({ kind: 'simulator', world: 'races', share: 0.05 });
export const STOPPED_HANDLERS = Object.freeze({ kind: 'simulator', world: 'stopped-handlers', share: 0.02 });
export const PREFETCH = Object.freeze({ kind: 'simulator', world: 'prefetch', share: 0.02 });
export const WRITES = Object.freeze({ kind: 'simulator', world: 'writes', share: 0.05 });
export const TURNS = Object.freeze({ kind: 'simulator', world: 'turns', share: 0.02 });
export const KEY_LIMITS = Object.freeze({ kind: 'simulator', world: 'key-limits', share: 0.02 });
export const KEY_SETTINGS = Object.freeze({ kind: 'simulator', world: 'key-settings', share: 0.02 });
export const NAMED_LIMITS = Object.freeze({ kind: 'simulator', world: 'named-limits', share: 0.02 });
export const ALL_FEATURES = Object.freeze({ kind: 'simulator', world: 'all-features', share: 0.02 });
export const FUZZER = Object.freeze({ kind: 'simulator', world: 'fuzzer', share: 0.2 });
export const PIPELINE_FUZZER = Object.freeze({ kind: 'simulator', world: 'pipeline-fuzzer', share: 0.2 });
export const APPROVAL_FUZZER = Object.freeze({ kind: 'simulator', world: 'approval-fuzzer', share: 0.4 });
export const UNIQUE_KEY_FUZZER = Object.freeze({ kind: 'simulator', world: 'unique-key-fuzzer', share: 0.1 });
export const NAMED_LIMIT_FUZZER = Object.freeze({ kind: 'simulator', world: 'named-limit-fuzzer', share: 0.1 });
export const PAST_TIME_FUZZER = Object.freeze({ kind: 'simulator', world: 'past-time-fuzzer', share: 0.1 });

/** Simulations without faults: links and clocks are perfect, and only externally visible behaviour is checked. */
export const FAULT_FREE_SIMULATOR = Object.freeze({ kind: 'faultFreeSimulator', world: 'consensus', share: 1 });
export const FAULT_FREE_SCHEDULER = Object.freeze({ kind: 'faultFreeSimulator', world: 'scheduler', share: 0.3 });
export const FAULT_FREE_WRITES = Object.freeze({ kind: 'faultFreeSimulator', world: 'writes', share: 0.3 });

/**
 * Selects spec files of a project. Each of `files` is a pattern for paths under the project's src/. Without a pattern,
 * all of the project's spec files are selected.
 */
export function tests(project, ...files) {
  return Object.freeze({ kind: 'tests', project, files: files.length > 0 ? files : [''] });
}

/** Like `tests`, but selects only the tests whose full names match `names`. */
export function testsNamed(project, names, ...files) {
  return Object.freeze({ ...tests(project, ...files), names });
}

/**
 * Returns the label that reports show for the simulation or tests that caught a mutant (a deliberate bug). Tests are
 * labelled `scenario` if they come from a `scenarios.spec.ts` file, and `unit` otherwise.
 */
export function placeName(place, failure) {
  if (place.kind !== 'tests') return place.world === 'consensus' ? 'simulator' : `simulator (${place.world})`;
  return /scenarios\.spec\.ts$/.test(failure?.file ?? '') ? 'scenario' : 'unit';
}
