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
const CORE_TESTS = tests('libs/consensus', '(?<!properties|properties\\.full)\\.spec\\.ts');

const CORE_PLACES = Object.freeze([SIMULATOR, CORE_TESTS]);
/**
 * Runs the consensus unit tests first, and then the simulator. Use this list for a deliberate bug that blocks progress
 * only while a fault lasts. The simulator may miss such a bug, because it checks progress only after all faults are
 * repaired.
 */
export const CORE_TESTS_FIRST = Object.freeze([CORE_TESTS, SIMULATOR]);

/**
 * Defines a mutant: a deliberate bug that the tests must catch.
 * - `id`: its name, which starts with the number of the pitfall (known kind of mistake) that it represents.
 * - `title`: a description of the bug.
 * - `quietBecause`: why the bug has no effect until faults are injected.
 * - `edits`: the changes to the source.
 * - `dies`: the simulations and tests that may catch the bug, in the order tried. The first is expected to catch it.
 * - `quiet`: the fault-free checks, which must not catch the bug.
 */
export function mutant({ id, title, quietBecause, edits, dies = CORE_PLACES, quiet = [FAULT_FREE_SIMULATOR] }) {
  const [, pitfall] = /^(p\d+)-[a-z0-9-]+$/.exec(id);
  return Object.freeze({
    id,
    pitfall: pitfall.toUpperCase(),
    title,
    quietBecause,
    edits,
    dies,
    quiet,
    control: false,
  });
}

/**
 * Defines a control: a harmless source edit that is tested in the same way as a deliberate bug (a mutant). Every test
 * and simulation must pass with the edit. A failure means that the mutation testing reports bugs where there are none.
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
    control: true,
  });
}
