// `npm run test:hosts`: builds the packages, and runs the specs in tools/e2e/src/hosts, each in a virtual machine.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fail, run } from '../lib/ensure.mjs';
import { whenNpmIsKilled } from '../lib/parent.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { programInPath } from '../lib/programs.mjs';
import { startReaper } from './reaper.cjs';

const HELP = `npm run test:hosts                       the manual's deployment, in a Debian guest under qemu
npm run test:hosts -- -t reboot          only the tests whose names match; other options go to jest too
npm run test:hosts -- SPEC [OPTION…]     tools/e2e/src/hosts/SPEC.hosts.spec.ts instead
`;
const DEFAULT_SPEC = 'systemd';
/** This limit only ends a test that hangs. */
const TEST_TIMEOUT_MS = 2 * 60 * 60_000;

const args = process.argv.slice(2);
if (args.includes('--help') || args.includes('-h')) {
  process.stdout.write(HELP);
  process.exit(0);
}
const namesSpec = args.length > 0 && !args[0].startsWith('-');
const [spec, ...jestOptions] = namesSpec ? args : [DEFAULT_SPEC, ...args];
const file = `tools/e2e/src/hosts/${spec}.hosts.spec.ts`;
if (!existsSync(join(ROOT, file))) fail(`there is no ${file}\n\n${HELP}`, 2);
requireHost();

const killLeftoverProcesses = startReaper();
whenNpmIsKilled(() => process.exit(1));
const packaging = await run(process.execPath, ['tools/packaging/main.mjs']);
process.exitCode = packaging.status === 0 ? (await runJest()).status : packaging.status;
await killLeftoverProcesses();

function requireHost() {
  if (process.arch !== 'x64' || !existsSync('/usr/share/keyrings/debian-archive-keyring.gpg')) {
    fail("the guest is built from this system's package archive: run this on Debian for amd64.");
  }
  if (process.getuid() !== 0) fail("only root can build the guest's file system: run this as root.");
  if (['mke2fs', 'perl'].some((program) => programInPath(program) === undefined)) {
    fail('building the guest needs mke2fs and perl: apt-get install e2fsprogs perl');
  }
}

function runJest() {
  const jest = join(ROOT, 'node_modules/jest/bin/jest.js');
  const options = [`--testMatch=**/${file}`, `--testTimeout=${TEST_TIMEOUT_MS}`, '--runInBand', '--verbose'];
  return run(process.execPath, [jest, ...options, ...jestOptions], { cwd: join(ROOT, 'tools/e2e') });
}
