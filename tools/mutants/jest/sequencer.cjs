// Orders spec files so that a mutant is caught early: first the spec beside a mutated file, then the shortest ones.
const { readFileSync, statSync } = require('node:fs');

const mutated = JSON.parse(readFileSync(process.env.SYNOD_MUTANT_FILES, 'utf8'));

function rankOf({ path }) {
  return Object.hasOwn(mutated, path.replace(/\.spec\.ts$/, '.ts')) ? 0 : statSync(path).size;
}

module.exports = class MutantSequencer {
  sort(tests) {
    return tests.toSorted((left, right) => rankOf(left) - rankOf(right));
  }

  /** Jest requires this method, but the order doesn't depend on earlier runs. */
  cacheResults() {}
};
