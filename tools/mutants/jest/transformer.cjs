// A wrapper of @swc/jest that substitutes the mutated text for the files that a mutant changes. The cache key uses that
// text too.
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
