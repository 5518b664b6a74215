// Writes V8's compiled code to a cache file next to each bundle, which makes the program start about a third faster.
// The build has to do this itself, because Node 20 has no built-in compile cache.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

/**
 * The suffix of V8 code cache files. A cache works only with the Node that built it, so published packages
 * don't include these files.
 */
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
  // Turn off lazy compilation, so that the cache includes every function. Turn it back on before creating the cache,
  // because V8 rejects a cache that was created under different flags than the running program has.
  setFlagsFromString('--no-lazy');
  const script = new Script(BEFORE + source + AFTER, { filename: bundle });
  setFlagsFromString('--lazy');
  writeFileSync(bundle + CODE_CACHE_SUFFIX, Buffer.concat([headerOfThisNode(), script.createCachedData()]));
  writeFileSync(entry, starterOf(basename(bundle)));
}

/**
 * The first line of a cache, which identifies the running Node. V8's own check is not enough: it accepts the cache of
 * another release of Node 20, and then crashes. The launcher gets a copy of this function's source.
 */
function headerOfThisNode() {
  return Buffer.from(`${process.version} ${process.execPath} ${statSync(process.execPath).mtimeMs}\n`);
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
// Runs ${bundle}, from its code cache if this Node has built one.
const { existsSync, readFileSync, statSync } = require('node:fs');
const { Script } = require('node:vm');

${headerOfThisNode}

function readCache(path) {
  if (!existsSync(path) || !existsSync(process.execPath) || process.sourceMapsEnabled) return undefined;
  const cache = readFileSync(path);
  const header = headerOfThisNode();
  return header.equals(cache.subarray(0, header.length)) ? cache.subarray(header.length) : undefined;
}

const filename = require('node:path').join(__dirname, '${bundle}');
const cachedData = readCache(filename + '${CODE_CACHE_SUFFIX}');
if (cachedData !== undefined) {
  const parts = [Buffer.from(${JSON.stringify(BEFORE)}), readFileSync(filename), Buffer.from(${JSON.stringify(AFTER)})];
  const source = Buffer.concat(parts).toString('latin1');
  new Script(source, { filename, cachedData }).runInThisContext()(exports, require, module, filename, __dirname);
} else {
  require(filename);
}
`;
}
