import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { NODE, ROOT } from './processes.js';

/** Installs Bun, unless it is cached, and returns the path of its executable. Throws if the installation fails. */
export function installBun(): string {
  return execFileSync(NODE, [join(ROOT, 'tools/fetch/bun.mjs')], { encoding: 'utf8' }).trim();
}
