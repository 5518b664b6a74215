import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { followPythonPage, PACKAGE, PYTHON } from './python-page.spec-support.js';

const execute = promisify(execFile);

/** Builds a source distribution, and a wheel from it. Returns the wheel's path. */
async function buildWheel(): Promise<string> {
  const directory = createWorkDirectory('synod-wheel-');
  await execute(PYTHON, ['-m', 'build', '--outdir', directory, join(ROOT, PACKAGE)]);
  return join(directory, readdirSync(directory).find((name) => name.endsWith('.whl')) ?? '');
}

followPythonPage('a wheel', buildWheel);
