// A program starts a third sooner when V8 finds it compiled. Node 20 has no compile cache of its own, so the build leaves one beside the bundle.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

/** Of the files that only the Node that built them can use. Packages leave them out. */
export const CODE_CACHE_SUFFIX = '.v8cache';

const BEFORE = '(function (exports, require, module, __filename, __dirname) {';
const AFTER = '\n})';

/** Moves the bundle `X.cjs` to `X.bundle.cjs`, and puts a starter in its place that runs it with its cache. */
export function addCodeCache(entry) {
  const bundle = entry.replace(/\.cjs$/, '.bundle.cjs');
  const source = asAscii(readFileSync(entry, 'utf8'));
  writeFileSync(bundle, source);
  // All functions, not only those at the top. V8 takes a cache only under the flags that it was saved with.
  setFlagsFromString('--no-lazy');
  const script = new Script(BEFORE + source + AFTER, { filename: bundle });
  setFlagsFromString('--lazy');
  writeFileSync(bundle + CODE_CACHE_SUFFIX, script.createCachedData());
  writeFileSync(entry, starterOf(basename(bundle)));
}

/** With one character beyond Latin-1, V8 keeps the whole source at two bytes a character. esbuild leaves some in comments and regular expressions. */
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
