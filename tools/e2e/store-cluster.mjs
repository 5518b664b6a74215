// node tools/e2e/store-cluster.mjs NAME COMMIT [--pin LEVEL | --young]: runs a cluster of the release at COMMIT, kills
// it under load, and stores it as tools/e2e/src/upgrades/stored/clusters/NAME.tar.gz. `--pin` holds the cluster at a
// feature level, and `--young` kills it before its first checkpoint.
import { execFileSync, spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildSync } from 'esbuild';
import { findPython } from '../fetch/python.mjs';
import { ROOT } from '../lib/workspace.mjs';

const RECORDER = join(ROOT, 'dist/store-cluster/main.cjs');
/**
 * With its own network, host name and boot id, the cluster stores nothing about this machine. So the tests open it as
 * after a reboot, here as on any other machine.
 */
const NAMESPACES = ['--map-root-user', '--net', '--uts', '--mount'];
const SETUP = `
  ip link set lo up
  hostname stored
  cat /proc/sys/kernel/random/uuid > "$0"
  mount --bind "$0" /proc/sys/kernel/random/boot_id
  exec "$@"
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { pin: { type: 'string' }, young: { type: 'boolean', default: false } },
});
if (positionals.length !== 2) throw new Error('usage: store-cluster.mjs NAME COMMIT [--pin LEVEL | --young]');
const [name, commit] = positionals;

const apps = execFileSync(process.execPath, [join(ROOT, 'tools/fetch/earlier.mjs'), commit], {
  encoding: 'utf8',
}).trim();
const { path: python, reason } = findPython();
if (python === undefined) throw new Error(reason);

buildSync({
  entryPoints: [join(ROOT, 'tools/e2e/src/upgrades/stored/record.ts')],
  outfile: RECORDER,
  bundle: true,
  platform: 'node',
  keepNames: true,
  logLevel: 'error',
});
const request = JSON.stringify({ name, commit, apps, python, pinnedLevel: values.pin, isYoung: values.young });
const bootIdFile = join(dirname(RECORDER), `${name}.boot-id`);
const command = ['sh', '-ec', SETUP, bootIdFile, process.execPath, RECORDER, request];
const { status } = spawnSync('unshare', [...NAMESPACES, ...command], { stdio: 'inherit' });
process.exitCode = status ?? 1;
