// Wraps a project's jest.config.cjs with the transformer that applies a mutant. It is configured by the variables
// SYNOD_MUTANT_PROJECT (the project's folder), SYNOD_MUTANT_FILES, SYNOD_MUTANT_RESULTS and SYNOD_MUTANT_CACHE.
const { join } = require('node:path');

const project = require(join(process.env.SYNOD_MUTANT_PROJECT, 'jest.config.cjs'));

module.exports = {
  ...project,
  cacheDirectory: process.env.SYNOD_MUTANT_CACHE,
  moduleNameMapper: { ...project.moduleNameMapper, '^esbuild$': join(__dirname, 'esbuild.cjs') },
  reporters: [join(__dirname, 'reporter.cjs')],
  testSequencer: join(__dirname, 'sequencer.cjs'),
  transform: Object.fromEntries(
    Object.entries(project.transform).map(([pattern, [, options]]) => [
      pattern,
      [join(__dirname, 'transformer.cjs'), options],
    ]),
  ),
};
