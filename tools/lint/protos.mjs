// node tools/lint/protos.mjs: lints proto/, and rejects changes that would break clients of the last release or of the
// main branch.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { baselineOf, frozenSeries } from '../lib/baselines.mjs';
import { ROOT } from '../lib/workspace.mjs';

const BUF = join(ROOT, 'node_modules/@bufbuild/buf/bin/buf');

function buf(...args) {
  const { status } = spawnSync(process.execPath, [BUF, ...args], { cwd: ROOT, stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}

buf('lint');
// A baseline is recorded only if it is compatible with all earlier ones, so the last baseline stands for them all.
buf('breaking', 'proto', '--against', baselineOf(frozenSeries().at(-1)));

const hasMainBranch = spawnSync('git', ['cat-file', '-e', 'main:buf.yaml'], { cwd: ROOT }).status === 0;
if (hasMainBranch) buf('breaking', '--against', '.git#branch=main');
else process.stdout.write('buf breaking: there is no branch main to compare with\n');
