// node tools/lint/run-cases.mjs: lints the cases in tools/lint/fixtures/ with the repository's configuration, and
// prints the reports as JSON: `{ failing: [{ name, rule, found, reported }], passing: [{ name, reported }] }`.
// tools/src/lint.full.spec.ts runs it as a separate process, because jest can't load an ES module configuration.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import nxDevkit from '@nx/devkit';
import { ESLint } from 'eslint';
import { run } from '../lib/ensure.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { CASES, PASSING } from './fixtures/cases.mjs';

// Build nx's project graph first. Without a cached graph, the module boundary rule silently reports nothing.
process.chdir(ROOT);
await nxDevkit.createProjectGraphAsync({ exitOnError: true });

const eslint = new ESLint({ cwd: ROOT });

/**
 * Lints one test case with oxlint. The code is written to a temporary folder, because oxlint can only read files.
 * `beside` holds the code of further files, by name. oxlint reports rule names in the form `plugin(rule)`.
 */
async function reportedByOxlint({ as, code, beside = {} }) {
  const folder = mkdtempSync(join(tmpdir(), 'synod-lint-'));
  try {
    const file = join(folder, dirname(as), 'case.ts');
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, code);
    for (const [name, other] of Object.entries(beside)) writeFileSync(join(dirname(file), name), other);
    const args = ['node_modules/oxlint/bin/oxlint', '--config', '.oxlintrc.json', '--format', 'json', folder];
    const { output } = await run(process.execPath, args, { quiet: true });
    return JSON.parse(output).diagnostics.map(({ code: ruleId, message, severity }) => ({ ruleId, message, severity }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function reportedFor({ as, code, beside, rule }) {
  if (rule?.endsWith(')')) return reportedByOxlint({ as, code, beside });
  const [result] = await eslint.lintText(code, { filePath: join(ROOT, as) });
  return (result?.messages ?? []).map(({ ruleId, message, severity }) => ({ ruleId, message, severity }));
}

const passing = [];

// Lint the real sources of two projects, which must pass. Do this before linting the test cases, because those reuse
// the paths of real files with different content.
for (const root of ['libs/hashing', 'libs/observability']) {
  const results = await eslint.lintFiles([`${root}/src/**/*.ts`]);
  const reported = results.flatMap(({ filePath, messages }) => messages.map((it) => ({ ...it, filePath })));
  passing.push({ name: `the sources of ${root}`, reported });
}

const failing = [];
for (const it of CASES) {
  const reported = await reportedFor(it);
  const found = reported.some(({ ruleId, message }) => ruleId === it.rule && (it.message ?? /./).test(message));
  failing.push({ name: it.name, rule: it.rule, found, reported });
}
for (const it of PASSING) passing.push({ name: it.name, reported: await reportedFor(it) });

writeSync(1, JSON.stringify({ failing, passing }));
process.exit(0);
