// Stands in for esbuild, so that a program that a spec bundles for a child process contains the mutant too.
// The spec must call `build`, because `buildSync` takes no plugins.
const { readFileSync } = require('node:fs');
const esbuild = require('esbuild/lib/main.js');
const { replaceFiles } = require('../replace-files.cjs');

const texts = JSON.parse(readFileSync(process.env.SYNOD_MUTANT_FILES, 'utf8'));

module.exports = {
  ...esbuild,
  build: (options) => esbuild.build({ ...options, plugins: [replaceFiles(texts), ...(options.plugins ?? [])] }),
};
