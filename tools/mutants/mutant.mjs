// Constructors for mutants (deliberate bugs) and controls (harmless edits), with their defaults.
import { FAULT_FREE_SIMULATOR, SIMULATOR, tests } from './places.mjs';

/** One change to the source. `find` must occur exactly once in `file`. Whitespace in `find` matches any whitespace. */
export function edit(file, find, replace) {
  return { file, find, replace };
}

export const consensus = (file) => `libs/consensus/src/${file}`;

/**
 * The consensus library's unit tests. Its property tests are left out: they would double the run time, and they catch
 * fewer bugs than the simulator does.
 */
const CORE_TESTS = tests('libs/consensus', '(?<!properties)\\.spec\\.ts');

const CORE_PLACES = Object.freeze([SIMULATOR, CORE_TESTS]);
/**
 * An order of checks that runs the consensus unit tests before the simulator. Use it for a deliberate bug that blocks
 * progress only during a fault. The simulator may miss such a bug, because it checks progress only after faults are
 * repaired.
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
 * Defines a control: a source edit that, unlike a mutant, doesn't change behaviour. Every test and simulation must pass
 * with it. If one fails, the mutation testing setup reports bugs where there are none.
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
