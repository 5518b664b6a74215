// Jest looks for every imported file on disk again for each test file. With this resolver, a worker looks once.
const { existsSync } = require('node:fs');
const { join } = require('node:path');

/** The files that this process has found, by what was asked for. */
const found = new Map();

/** TypeScript files import each other with the extension `.js`. This is much faster than a `moduleNameMapper`. */
function findFile(request, options) {
  if (request.startsWith('.') && request.endsWith('.js')) {
    const source = join(options.basedir, request.replace(/js$/, 'ts'));
    if (existsSync(source) && !source.includes('/node_modules/')) return source;
  }
  return options.defaultResolver(request, options);
}

module.exports = (request, options) => {
  const key = JSON.stringify([request, options.basedir, options.conditions, options.extensions, options.paths]);
  const known = found.get(key);
  // In watch mode, a file may have been renamed since it was found.
  if (known !== undefined && existsSync(known)) return known;
  const path = findFile(request, options);
  found.set(key, path);
  return path;
};
