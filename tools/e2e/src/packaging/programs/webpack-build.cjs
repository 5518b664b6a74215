// Bundles bundled.mjs into the folder that the first argument names. A warning counts as a failure.
const webpack = require('webpack');

const output = { path: process.argv[2], filename: 'program.cjs' };

webpack({ mode: 'production', target: 'node', entry: './bundled.mjs', output }, (error, stats) => {
  if (error) throw error;
  if (!stats.hasErrors() && !stats.hasWarnings()) return;
  console.error(stats.toString('errors-warnings'));
  process.exitCode = 1;
});
