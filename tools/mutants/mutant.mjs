// Constructors for mutants (deliberate bugs) and controls (harmless edits), with their defaults.
import { FAULT_FREE_SIMULATOR, SIMULATOR, tests } from './places.mjs';

/** One change to the source. `find` must occur exactly once in `file`. Whitespace in `find` matches any whitespace. */
export function edit(file, find, replace) {
  return { file, find, replace };
}

export const consensus = (file) => `libs/consensus/src/${file}`;

/**
 * The consensus core's tests without the property tests, which would double the time and find less than the simulator.
 */
const CORE_TESTS = tests('libs/consensus', '(?<!properties)\\.spec\\.ts');

const CORE_PLACES = Object.freeze([SIMULATOR, CORE_TESTS]);
/**
 * Tries the unit tests first. Use it for liveness bugs that show only during a fault, because the simulator checks
 * progress only after faults are repaired.
 */
export const CORE_TESTS_FIRST = Object.freeze([CORE_TESTS, SIMULATOR]);

/**
 * Defines a mutant.
 * - `id`: its name, which starts with its pitfall's number.
 * - `title`: the bug that it introduces.
 * - `quietBecause`: why nothing notices the bug unless there are faults.
 * - `edits`: the changes to the source.
 * - `dies`: the simulations and tests that may kill it, in the order tried. The first is expected to.
 * - `quiet`: the fault-free checks that must not notice it.
 * - `smoke`: whether `npm run test:full` runs it. Such a mutant must die within a few seeds.
 */
export function mutant({
  id,
  title,
  quietBecause,
  edits,
  dies = CORE_PLACES,
  quiet = [FAULT_FREE_SIMULATOR],
  smoke = false,
}) {
  const [, pitfall] = /^(p\d+)-[a-z0-9-]+$/.exec(id);
  return Object.freeze({
    id,
    pitfall: pitfall.toUpperCase(),
    title,
    quietBecause,
    edits,
    dies,
    quiet,
    smoke,
    control: false,
  });
}

/**
 * Defines a control: an edit that doesn't change behaviour. Every test and simulation must pass with it. A failure
 * means that the harness also reports bugs where there are none.
 */
export function control({
  id,
  title,
  edits,
  dies = [SIMULATOR, tests('libs/consensus')],
  quiet = [FAULT_FREE_SIMULATOR],
}) {
  const quietBecause = 'it behaves as the original does';
  return Object.freeze({
    id,
    pitfall: 'control',
    title,
    quietBecause,
    edits,
    dies,
    quiet,
    smoke: false,
    control: true,
  });
}
