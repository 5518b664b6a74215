import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './processes.js';

const PYTHON = process.env['SYNOD_TEST_PYTHON'] || 'python3';

/**
 * Installs uv, unless it is cached. Returns the variables with which a process finds uv, and uv finds its cache and the
 * tests' Python. Throws if the installation fails.
 */
export function installUv(): Readonly<Record<string, string>> {
  const variables = execFileSync(process.execPath, [join(ROOT, 'tools/fetch/uv.mjs')], { encoding: 'utf8' });
  const python = execFileSync(PYTHON, ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' });
  return {
    ...(JSON.parse(variables) as Record<string, string>),
    UV_PYTHON: python.trim(),
  };
}
