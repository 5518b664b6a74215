// Tests one mutant, which is a deliberate bug in the source. First, tests that inject no faults must miss the bug,
// which shows that it is subtle. Then a simulation or a test must catch it.
import { join } from 'node:path';
import { ROOT } from '../lib/workspace.mjs';
import { mutatedFiles } from './edits.mjs';
import { placeName } from './places.mjs';
import { bundleSimulation, runSeeds } from './simulation.mjs';
import { runTests, testsAt } from './unit.mjs';

/**
 * How many fault-free simulation runs a mutant (a deliberate bug) must pass. Passing them shows that the bug appears
 * only when faults are injected.
 */
const QUIET_SEEDS = 3;

/**
 * One version of the source code, either mutated or original. Caches the simulators built from that version and the
 * results of the simulations and tests run against it.
 */
class SourceVariant {
  #files;
  #folder;
  #cache;
  #bundles = new Map();
  #simulations = new Map();
  #results = new Map();

  constructor(files, folder, cache) {
    this.#files = files;
    this.#folder = folder;
    this.#cache = cache;
  }

  /** Runs the simulation named `world` for a range of random seeds, or returns the cached result. */
  simulate(world, seeds) {
    const key = JSON.stringify([world, seeds]);
    if (!this.#simulations.has(key)) {
      const result = this.#bundle(world).then((bundle) => runSeeds(bundle, seeds));
      this.#simulations.set(key, result);
    }
    return this.#simulations.get(key);
  }

  #bundle(world) {
    if (!this.#bundles.has(world)) this.#bundles.set(world, bundleSimulation(world, this.#files, this.#folder));
    return this.#bundles.get(world);
  }

  /** Runs these spec files of a project, or returns the cached results. */
  tests({ project, specs, oneFailureSuffices }) {
    const key = [project, ...specs].join(' ');
    if (!this.#results.has(key)) {
      const folder = join(this.#folder, String(this.#results.size));
      // Never stop early on the unmutated source, because every mutant's failures are compared with its results.
      const bail = oneFailureSuffices && Object.keys(this.#files).length > 0;
      this.#results.set(key, runTests(this.#files, { project, specs, bail }, { folder, cache: this.#cache }));
    }
    return this.#results.get(key);
  }
}

/** Checks that tests and simulations catch mutants, which are deliberate bugs. It writes files only under `folder`. */
export class MutantRunner {
  #folder;
  #cache;
  #seeds;
  #original;

  constructor({ folder, seeds }) {
    this.#folder = folder;
    this.#cache = join(folder, 'jest');
    this.#seeds = seeds;
    this.#original = new SourceVariant({}, join(folder, 'original'), this.#cache);
  }

  /**
   * Tests one mutant (a deliberate bug). The result's `outcome` is one of these:
   * - `killed`: a test caught the bug, and `killer` says which.
   * - `survived`: no test caught it. This is the required outcome for a control, which is a harmless edit.
   * - `loud`: even a test that injects no faults caught it, so the bug is too obvious.
   *
   * Throws if the text to mutate is not found, or if the unmodified source fails the same test.
   */
  async test(mutant) {
    const startedMs = performance.now();
    const variant = new SourceVariant(mutatedFiles(mutant, ROOT), join(this.#folder, mutant.id), this.#cache);
    const result = (await this.#isLoud(mutant, variant)) ?? (await this.#kill(mutant, variant));
    return { ...result, id: mutant.id, seconds: (performance.now() - startedMs) / 1000 };
  }

  async #isLoud(mutant, variant) {
    for (const place of mutant.quiet) {
      const { failures } = await run(place, { mutant, variant, first: 1, last: share(place, QUIET_SEEDS) });
      const [failure] = failures;
      if (failure !== undefined) return { outcome: 'loud', killer: { place: placeName(place, failure), ...failure } };
    }
    return undefined;
  }

  async #kill(mutant, variant) {
    let seeds = 0;
    for (const place of mutant.dies) {
      const { count, failures } = await run(place, { mutant, variant, first: 1, last: share(place, this.#seeds) });
      if (place.kind === 'simulator') seeds += count;
      if (failures.length === 0) continue;
      const killers = await this.#confirmed(mutant, place, failures);
      const killer = { place: placeName(place, killers[0]), ...killers[0] };
      return { outcome: 'killed', seeds, killer };
    }
    return { outcome: 'survived', seeds };
  }

  /**
   * Returns the test failures that the mutant (a deliberate bug) caused, leaving out those that also occur with the
   * original source.
   */
  async #confirmed(mutant, place, failures) {
    const { seed } = failures[0];
    const original = await run(place, { mutant, variant: this.#original, first: seed, last: seed });
    const same = ({ file, name }) => original.failures.some((other) => other.file === file && other.name === name);
    const killers = failures.filter((failure) => !same(failure));
    if (killers.length > 0) return killers;
    const [{ invariant, file, name }] = original.failures;
    const what = seed === undefined ? `${file}: ${name}` : `seed ${seed}: ${invariant}`;
    throw new Error(`${mutant.id}: the unchanged source fails too, ${what}`);
  }
}

/** Runs one simulation or set of tests. Returns how many seeds or tests ran (`count`), and their `failures`. */
async function run(place, { mutant, variant, first, last }) {
  if (place.kind !== 'tests') {
    const { world } = place;
    const faultFree = place.kind === 'faultFreeSimulator';
    const { seeds, failure } = await variant.simulate(world, { first, last, faultFree });
    return { count: seeds, failures: failure === undefined ? [] : [failure] };
  }
  const sameProject = [...mutant.quiet, ...mutant.dies].filter(({ project }) => project === place.project);
  const specs = [...new Set(sameProject.flatMap(({ files }) => files))].sort();
  const oneFailureSuffices = sameProject.length === 1 && place.names === undefined;
  const tests = testsAt(await variant.tests({ project: place.project, specs, oneFailureSuffices }), place);
  if (tests.length === 0) throw new Error(`${mutant.id}: no test matches ${JSON.stringify(place)}`);
  const failures = tests.filter(({ passed }) => !passed).map(({ file, name, detail }) => ({ file, name, detail }));
  return { count: tests.length, failures };
}

const share = (place, seeds) => Math.max(1, Math.ceil(seeds * (place.share ?? 1)));
