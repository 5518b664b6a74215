// node tools/packaging/deb.mjs [DIR]: builds synod_VERSION_ARCH.deb from the CLI's package, which contains all
// programs. DIR defaults to dist/packages.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fail } from '../lib/ensure.mjs';
import { debianVersion, PROGRAMS } from '../lib/packing.mjs';
import { ROOT, readJson } from '../lib/workspace.mjs';

const HOME = '/usr/lib/synod';

const [out = join(ROOT, 'dist/packages')] = process.argv.slice(2);
const { version } = readJson(join(ROOT, 'package.json'));
const archive = join(ROOT, `dist/packages/synod-cli-${version}.tgz`);
if (!existsSync(archive)) fail(`${archive} is not there: npm run package`, 2);

const command = (program, ...args) => execFileSync(program, args, { encoding: 'utf8' }).trim();
const read = (...path) => readFileSync(join(...path), 'utf8');
const architecture = command('dpkg', '--print-architecture');
const deb = join(out, `synod_${version}_${architecture}.deb`);
const tree = mkdtempSync(join(tmpdir(), 'synod-deb-'));
try {
  layFiles();
  layControl();
  command('chmod', '-R', 'u=rwX,go=rX', tree);
  command('dpkg-deb', '--root-owner-group', '-Zgzip', '-z6', '--build', tree, deb);
} finally {
  rmSync(tree, { recursive: true, force: true });
}
process.stdout.write(`${relative(process.cwd(), deb)}\n`);

function layFiles() {
  const home = join(tree, HOME);
  for (const folder of [home, join(tree, 'usr/bin')]) mkdirSync(folder, { recursive: true });
  command('tar', '-xzf', archive, '-C', home, '--strip-components=1');
  symlinkSync('../lib/synod/main.cjs', join(tree, 'usr/bin/synod'));
  for (const app of PROGRAMS.filter((it) => it !== 'cli')) {
    const unit = join(home, `apps/${app}/synod-${app}.service`);
    write(`lib/systemd/system/synod-${app}.service`, read(unit).replaceAll(`/opt/synod-${app}`, `${HOME}/apps/${app}`));
    rmSync(unit);
  }
  write('usr/share/doc/synod/copyright', `${read(home, 'LICENSE')}\n${read(home, 'THIRD_PARTY_LICENSES.txt')}`);
}

function layControl() {
  const values = {
    VERSION: debianVersion(version),
    ARCHITECTURE: architecture,
    SIZE: Number.parseInt(command('du', '-sk', tree), 10),
  };
  write(
    'DEBIAN/control',
    read(ROOT, 'deploy/debian/control').replace(/@([A-Z]+)@/g, (_all, name) => values[name]),
  );
  for (const script of ['postinst', 'prerm', 'postrm'])
    write(`DEBIAN/${script}`, read(ROOT, 'deploy/debian', script), 0o755);
}

function write(path, text, mode = 0o644) {
  mkdirSync(dirname(join(tree, path)), { recursive: true });
  writeFileSync(join(tree, path), text, { mode });
}
