// npm run release: checks the checkout, and builds a release into dist/release (docs/internals/releasing.md).
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { baselineOf } from '../lib/baselines.mjs';
import { ensure, fail, run } from '../lib/ensure.mjs';
import { SERIES, VERSION } from '../lib/version.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { buildRelease, RELEASE_FOLDER } from './build.mjs';

const HELP = `npm run release               check, and build ${RELEASE_FOLDER}; nothing is published
npm run release -- --check    only check
npm run release -- --freeze   record today's protos as those of this version
`;

const mode = process.argv.slice(2).join(' ');
if (mode === '--help' || mode === '-h') {
  process.stdout.write(HELP);
  process.exit(0);
}
if (!['', '--check', '--freeze'].includes(mode)) fail(`unknown arguments ${mode}\n\n${HELP}`, 2);

// If this run fails, nobody may take the files of an earlier run for its result.
if (mode === '') rmSync(join(ROOT, RELEASE_FOLDER), { recursive: true, force: true });

await ensure();
// These modules need npm packages, which a fresh clone has only now.
const { compileProtos } = await import('../codegen/added-fields.mjs');
const { freezeProblems, releaseProblems } = await import('./checks.mjs');

if (mode === '--freeze') {
  refuse(`the protos of ${SERIES} can't be frozen`, freezeProblems());
  writeFileSync(join(ROOT, baselineOf(SERIES)), compileProtos());
  const { status } = await run(process.execPath, ['tools/codegen/main.mjs']);
  if (status !== 0) fail('npm run codegen failed: see the messages above.');
  process.stdout.write(`Wrote ${baselineOf(SERIES)}. Commit it with the generated files.\n`);
} else {
  refuse(`${VERSION} can't be released`, releaseProblems());
  if (mode === '--check') process.stdout.write(`${VERSION} can be released.\n`);
  else await buildRelease().catch((error) => fail(`no release was written: ${error.message}`));
}

function refuse(summary, problems) {
  if (problems.length > 0) fail([`${summary}:`, ...problems.map((it) => it.replaceAll('\n', '\n    '))].join('\n- '));
}
