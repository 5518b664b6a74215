// Runs the property tests of all projects with a new seed, or with the one in SYNOD_TEST_SEED. Its arguments go to jest.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesUnder, projects, ROOT } from '../lib/workspace.mjs';

const JEST = join(ROOT, 'node_modules/jest/bin/jest.js');
const USES_SEED = /^import fc from 'fast-check'|\bTEST_SEED\b/m;

const specs = projects()
  // End-to-end specs have a configuration of their own.
  .filter(({ name }) => name !== 'e2e')
  .flatMap(({ root }) => filesUnder(join(ROOT, root, 'src'), (path) => path.endsWith('.spec.ts')))
  .filter((path) => USES_SEED.test(readFileSync(path, 'utf8')));

const seed = process.env.SYNOD_TEST_SEED ?? String(randomInt(1e9));
process.stderr.write(`Running ${specs.length} spec files with SYNOD_TEST_SEED=${seed}\n`);
const { status } = spawnSync(process.execPath, [JEST, ...process.argv.slice(2), '--runTestsByPath', ...specs], {
  cwd: ROOT,
  env: { ...process.env, SYNOD_TEST_SEED: seed },
  stdio: 'inherit',
});
if (status !== 0) {
  process.stderr.write(`To repeat a failure: SYNOD_TEST_SEED=${seed} npx jest SPEC\n`);
  process.exitCode = 1;
}
