import { readFileSync, writeFileSync } from 'node:fs';

const NAMES_ALL = 'var __name = (target, value) => __defProp(';
const NAMES_CLASSES = 'var __name = (target, value) => target.prototype === undefined ? target : __defProp(';

/**
 * Stops a bundle that esbuild has built with `keepNames` from naming its arrow functions and async functions. Classes
 * need their names, even after a user's minifier, because an error takes its name from its class. But naming a closure
 * takes many times longer than creating it, and every job creates dozens.
 */
export function keepOnlyClassNames(bundle) {
  const code = readFileSync(bundle, 'utf8');
  if (!code.includes(NAMES_ALL)) throw new Error(`${bundle} lacks esbuild's helper __name: has esbuild changed it?`);
  writeFileSync(bundle, code.replace(NAMES_ALL, NAMES_CLASSES));
}
