// Builds the files of a release. It doesn't use nx, so that nothing comes from a cache.
import { copyFileSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../lib/ensure.mjs';
import { PROGRAMS } from '../lib/packing.mjs';
import { VERSION } from '../lib/version.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { buildSite } from '../site/build.mjs';
import { billOfMaterials, sha256Of } from './components.mjs';

export const RELEASE_FOLDER = 'dist/release';
/** The folder gets its real name last, so that even a killed run leaves nothing that looks like a release. */
const PARTIAL = join(ROOT, 'dist/.partial');

export async function buildRelease() {
  rmSync(PARTIAL, { recursive: true, force: true });
  mkdirSync(PARTIAL, { recursive: true });
  try {
    await buildWheel();
    await archive('chart', 'synod', ['--add-file=LICENSE', 'HEAD:deploy/helm/synod']);
    await archive('protos', `synod-protos-${VERSION}`, ['HEAD', 'LICENSE', 'proto/synod', 'proto/google']);
    await buildPackages();
    await buildManual();
    const components = JSON.stringify(billOfMaterials(PARTIAL), null, 2);
    writeFileSync(join(PARTIAL, `synod-${VERSION}.cdx.json`), `${components}\n`);
    writeChecksums();
    renameSync(PARTIAL, join(ROOT, RELEASE_FOLDER));
  } finally {
    rmSync(PARTIAL, { recursive: true, force: true });
  }
  for (const file of readdirSync(join(ROOT, RELEASE_FOLDER))) process.stdout.write(`${RELEASE_FOLDER}/${file}\n`);
}

/** Builds from the committed files, so that the wheel gets no file that only this clone has. */
async function buildWheel() {
  const sources = await archive('python', 'synod', ['HEAD:sdks/python']);
  await build('the wheel', 'python3', ['-m', 'pip', 'wheel', '--no-deps', '--wheel-dir', PARTIAL, sources]);
  rmSync(sources);
}

async function buildPackages() {
  for (const app of PROGRAMS) await build(app, process.execPath, ['tools/build/bundle.mjs', app]);
  for (const app of PROGRAMS)
    await build(`the package of ${app}`, process.execPath, ['tools/packaging/program.mjs', app]);
  await build('the client library', process.execPath, ['tools/packaging/client/main.mjs']);
  await build('the .deb', process.execPath, ['tools/packaging/deb.mjs', PARTIAL]);
  for (const name of [...PROGRAMS, 'client']) {
    const file = `synod-${name}-${VERSION}.tgz`;
    copyFileSync(join(ROOT, 'dist/packages', file), join(PARTIAL, file));
  }
}

async function buildManual() {
  const name = `synod-manual-${VERSION}`;
  const site = await buildSite(join(PARTIAL, name), '/');
  const anyUser = ['--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX'];
  await build("the manual's archive", 'tar', ['-czf', `${site}.tgz`, ...anyUser, '-C', PARTIAL, name]);
  rmSync(site, { recursive: true });
}

/** Packs committed files into an archive with one top-level folder, and returns its path. */
async function archive(name, folder, sources) {
  const output = join(PARTIAL, `synod-${name}-${VERSION}.tgz`);
  await build(`the ${name} archive`, 'git', ['archive', `--prefix=${folder}/`, `--output=${output}`, ...sources]);
  return output;
}

function writeChecksums() {
  const files = readdirSync(PARTIAL).sort();
  const lines = files.map((file) => `${sha256Of(join(PARTIAL, file))}  ${file}\n`);
  writeFileSync(join(PARTIAL, 'SHA256SUMS'), lines.join(''));
}

async function build(subject, program, args) {
  process.stderr.write(`synod: building ${subject} …\n`);
  const { status, output } = await run(program, args, { quiet: true });
  if (status !== 0) throw new Error(`building ${subject} failed:\n${output}`);
}
