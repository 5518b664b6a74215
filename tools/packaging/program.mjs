// node tools/packaging/program.mjs APP: packs dist/apps/APP into dist/packages/synod-APP-VERSION.tgz, which can be
// unpacked anywhere and needs only Node. Its native libraries are for the platform that built it. The CLI's archive is
// also the npm package `synod`, and includes the programs that `synod dev` starts.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { CODE_CACHE_SUFFIX } from '../build/bundle-code-cache.mjs';
import { joinLicences, LICENCES_FILE } from '../build/licences.mjs';
import { packedReadme, PROGRAMS } from '../lib/packing.mjs';
import { ROOT, readJson } from '../lib/workspace.mjs';

const [app] = process.argv.slice(2);
const built = (name) => join(ROOT, 'dist/apps', name);
for (const name of app === 'cli' ? PROGRAMS : [app ?? '']) {
  if (name !== '' && existsSync(join(built(name), 'package.json'))) continue;
  process.stderr.write('usage: node tools/packaging/program.mjs APP, after `npx nx build APP`\n');
  process.exit(2);
}

const { version, license, description } = { description: '', ...readJson(join(built(app), 'package.json')) };
const name = `synod-${app}-${version}`;
const packages = join(ROOT, 'dist/packages');
const staging = join(packages, `.staging-${app}`);
const target = join(staging, name);
rmSync(staging, { recursive: true, force: true });
mkdirSync(staging, { recursive: true });
try {
  if (app === 'cli') layCommandLine();
  else cpSync(built(app), target, { recursive: true, filter: (path) => !path.endsWith(CODE_CACHE_SUFFIX) });
  copyFileSync(join(ROOT, 'LICENSE'), join(target, 'LICENSE'));
  // Record root as the owner of all files. Otherwise the archive would record the user id of whoever built it.
  // Unpacking as root would then give the files to whichever user has that id on the target host. The modes
  // let a service's user read the files, whatever the builder's umask.
  const ofRoot = process.platform === 'linux' ? ['--owner=0', '--group=0', '--mode=u=rwX,go=rX'] : [];
  execFileSync('tar', [...ofRoot, '-czf', join(packages, `${name}.tgz`), '-C', staging, name], { stdio: 'inherit' });
} finally {
  rmSync(staging, { recursive: true, force: true });
}
process.stdout.write(`${relative(ROOT, join(packages, `${name}.tgz`))}\n`);

/**
 * Builds the directory layout of the CLI's package. As in dist/, apps/cli sits next to the apps that it starts. The
 * native packages go into apps/node_modules, where Node finds them for all apps. npm ignores that folder, so installing
 * the package downloads nothing and runs no install script.
 */
function layCommandLine() {
  const apps = join(target, 'apps');
  for (const it of PROGRAMS) {
    cpSync(built(it), join(apps, it), {
      recursive: true,
      filter: (path) => !['.map', LICENCES_FILE, CODE_CACHE_SUFFIX].some((end) => path.endsWith(end)),
    });
    const native = join(apps, it, 'node_modules');
    if (!existsSync(native)) continue;
    if (existsSync(join(apps, 'node_modules'))) rmSync(native, { recursive: true });
    else renameSync(native, join(apps, 'node_modules'));
  }
  const licences = PROGRAMS.map((it) => readFileSync(join(built(it), LICENCES_FILE), 'utf8'));
  writeFileSync(join(target, LICENCES_FILE), joinLicences(licences));
  writeFileSync(join(target, 'main.cjs'), "#!/usr/bin/env node\nrequire('./apps/cli/main.cjs');\n");
  chmodSync(join(target, 'main.cjs'), 0o755);
  writeFileSync(
    join(target, 'README.md'),
    packedReadme(readFileSync(join(ROOT, 'apps/cli/README.md'), 'utf8'), 'apps/cli'),
  );
  writeFileSync(
    join(target, 'synod.schema.json'),
    execFileSync(process.execPath, [join(built('cli'), 'main.cjs'), 'schema']),
  );
  const manifest = {
    name: 'synod',
    version,
    license,
    description: description || readJson(join(ROOT, 'package.json')).description,
    type: 'commonjs',
    bin: { synod: 'main.cjs' },
    engines: { node: readJson(join(ROOT, 'package.json')).engines.node },
    // The package contains a native library that works only on this platform. Declare the platform, so that npm refuses
    // to install the package elsewhere. Otherwise the coordinator would fail at startup.
    os: [process.platform],
    cpu: [process.arch],
  };
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}
