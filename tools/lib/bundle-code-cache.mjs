// A program starts a third faster from V8's compiled code. Node 20 has no built-in compile cache, so the build writes
// one next to the bundle.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

/** The suffix of code cache files. They work only with the Node version that built them, so packages leave them out. */
export const CODE_CACHE_SUFFIX = '.v8cache';

const BEFORE = '(function (exports, require, module, __filename, __dirname) {';
const AFTER = '\n})';

/**
 * Moves the bundle `X.cjs` to `X.bundle.cjs`, and replaces it with a launcher that runs the bundle from its code cache.
 */
export function addCodeCache(entry) {
  const bundle = entry.replace(/\.cjs$/, '.bundle.cjs');
  const source = asAscii(readFileSync(entry, 'utf8'));
  writeFileSync(bundle, source);
  // Compile all functions eagerly. Restore the flag before saving, because V8 accepts a cache only under the flags it
  // was saved with.
  setFlagsFromString('--no-lazy');
  const script = new Script(BEFORE + source + AFTER, { filename: bundle });
  setFlagsFromString('--lazy');
  writeFileSync(bundle + CODE_CACHE_SUFFIX, script.createCachedData());
  writeFileSync(entry, starterOf(basename(bundle)));
}

/**
 * Escapes the non-ASCII characters that esbuild leaves in comments and regular expressions. A single character beyond
 * Latin-1 makes V8 store the whole source at two bytes per character.
 */
function asAscii(source) {
  const raw = /(\\|String\.raw`[^`]*)[\u0080-\uffff]/.exec(source);
  if (raw !== null) throw new Error(`the last character of ${raw[0]} can't be escaped there: write it another way`);
  return source.replace(/[\u0080-\uffff]/g, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function starterOf(bundle) {
  return `'use strict';
// Runs ${bundle}, from its code cache if there is one. V8 ignores the cache of another Node.
const { existsSync, readFileSync } = require('node:fs');
const { Script } = require('node:vm');

const filename = require('node:path').join(__dirname, '${bundle}');
const cache = filename + '${CODE_CACHE_SUFFIX}';
if (existsSync(cache) && !process.sourceMapsEnabled) {
  const parts = [Buffer.from(${JSON.stringify(BEFORE)}), readFileSync(filename), Buffer.from(${JSON.stringify(AFTER)})];
  const source = Buffer.concat(parts).toString('latin1');
  new Script(source, { filename, cachedData: readFileSync(cache) }).runInThisContext()(exports, require, module, filename, __dirname);
} else {
  require(filename);
}
`;
}
