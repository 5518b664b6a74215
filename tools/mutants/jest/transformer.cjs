// A jest transformer for mutation testing. It wraps @swc/jest, and compiles the mutated text of a file in place of the
// text on disk. Jest's cache key is computed from the mutated text too.
const { readFileSync } = require('node:fs');
const swc = require('@swc/jest');

/** Maps absolute paths to mutated text. tools/mutants/unit.mjs writes this file. */
const texts = JSON.parse(readFileSync(process.env.SYNOD_MUTANT_FILES, 'utf8'));
const textOf = (path, source) => (Object.hasOwn(texts, path) ? texts[path] : source);

module.exports = {
  createTransformer(options) {
    const inner = swc.createTransformer(options);
    return {
      canInstrument: inner.canInstrument,
      process: (source, path, jest) => inner.process(textOf(path, source), path, jest),
      getCacheKey: (source, path, jest) => inner.getCacheKey(textOf(path, source), path, jest),
    };
  },
};
