// Runs a project's tests against source code that contains a deliberate bug (a mutant).
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ROOT, readJson } from '../lib/workspace.mjs';

/** The timeout of one test. A project's whole run may take ten times as long. */
const TEST_TIMEOUT_MS = 60_000;

/**
 * Runs spec files of one project. `files` maps absolute paths to text that replaces the file on disk, and `specs` are
 * patterns for paths under the project's src/. Returns `{ file, name, passed, detail }` for every test that ran. A file
 * that fails to load is reported as a failed test named "the file loads". With `bail`, the run ends after the first
 * file in which a test fails.
 */
export async function runTests(files, { project, specs, bail = false }, { folder, cache }) {
  mkdirSync(folder, { recursive: true });
  const texts = join(folder, 'files.json');
  const results = join(folder, 'results.json');
  rmSync(results, { force: true });
  writeFileSync(texts, JSON.stringify(files));
  const args = ['--config', join(ROOT, 'tools/mutants/jest/config.cjs'), '--runInBand', '--silent'];
  args.push(`--testTimeout=${TEST_TIMEOUT_MS}`, `--bail=${Number(bail)}`);
  args.push(...specs.map((spec) => `${project}/src/.*${spec}`));
  const output = await jest(args, {
    SYNOD_MUTANT_PROJECT: join(ROOT, project),
    SYNOD_MUTANT_FILES: texts,
    SYNOD_MUTANT_RESULTS: results,
    SYNOD_MUTANT_CACHE: cache,
  });
  if (!existsSync(results)) throw new Error(`jest gave no results: ${output}`);
  return testsOf(readJson(results));
}

function jest(args, env) {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [join(ROOT, 'node_modules/jest/bin/jest.js'), ...args], {
      cwd: ROOT,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let output = '';
    let timedOut = false;
    const timer = setTimeout(() => {
      timedOut = true;
      child.kill('SIGKILL');
    }, 10 * TEST_TIMEOUT_MS);
    child.stderr.on('data', (chunk) => (output += chunk));
    child.on('error', reject);
    child.on('close', () => {
      clearTimeout(timer);
      resolve(timedOut ? 'the tests did not end' : output.trim().split('\n')[0]);
    });
  });
}

function testsOf(specFiles) {
  return specFiles
    .flatMap(({ path, failureMessage, tests: declared }) => {
      const file = relative(ROOT, path);
      const ran = declared.filter((test) => test.status === 'passed' || test.status === 'failed');
      const tests = ran.map(({ fullName, status: outcome, failureMessages }) => {
        const passed = outcome === 'passed';
        return { file, name: fullName, passed, detail: passed ? '' : headline(failureMessages[0]) };
      });
      if (!failureMessage || tests.some(({ passed }) => !passed)) return tests;
      return [{ file, name: 'the file loads', passed: false, detail: headline(failureMessage) }];
    })
    .sort((left, right) => (left.file < right.file ? -1 : left.file > right.file ? 1 : 0));
}

/** Filters test results by project, by spec file patterns and by a pattern for test names. */
export function testsAt(tests, { project, files, names = '' }) {
  const spec = new RegExp(`^${project}/src/.*(?:${files.join('|')})`);
  const name = new RegExp(names);
  return tests.filter((test) => spec.test(test.file) && (name.test(test.name) || test.name === 'the file loads'));
}

// eslint-disable-next-line no-control-regex -- jest colours its messages
const COLOURS = /\u001b\[[0-9;]*m/g;

function headline(message = '') {
  const lines = message.replace(COLOURS, '').split('\n');
  return lines.map((line) => line.trim()).find((line) => line !== '') ?? '';
}
