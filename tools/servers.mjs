// Usage: node tools/servers.mjs NAME
// Prints the path of a server program for the tests. NAME is redis-server, memcached or zookeeper. The zookeeper
// program takes its configuration file as its argument.
// The script looks in the PATH and in its cache. If the server is in neither, the script downloads it from the system's
// package archive without installing it. If that fails too, the script prints the reason on stderr and exits with
// status 3.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { aptIn, unpackAll } from './lib/apt.mjs';
import { ROOT } from './lib/workspace.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod/servers');
const JARS = 'usr/share/java';

/**
 * For each server, its Debian packages with the dependencies that a typical system lacks, and the command that starts
 * it from the unpacked files.
 */
const SERVERS = {
  'redis-server': {
    packages: [
      'redis-server',
      'redis-tools',
      'libhiredis0.14',
      'libjemalloc2',
      'liblua5.1-0',
      'liblzf1',
      'lua-bitop',
      'lua-cjson',
    ],
    command: (tree) => `"${tree}/usr/bin/redis-server"`,
    test: ['--version'],
  },
  memcached: { packages: ['memcached'], command: (tree) => `"${tree}/usr/bin/memcached"`, test: ['-V'] },
  zookeeper: {
    packages: [
      'libzookeeper-java',
      'libnetty-java',
      'libslf4j-java',
      'libsnappy-java',
      'libcommons-cli-java',
      'libdropwizard-metrics-java',
      'liblog4j1.2-java',
    ],
    command: (tree) => {
      const jars = [
        'zookeeper',
        'zookeeper-jute',
        'netty-all',
        'slf4j-api',
        'slf4j-simple',
        'snappy-java',
        'commons-cli',
      ];
      const paths = [...jars, 'metrics-core', 'log4j-1.2'].map((jar) => `${tree}/${JARS}/${jar}.jar`);
      // A test may pass Java options in JAVA_OPTIONS, for example for SASL.
      return `java -Xmx128m $JAVA_OPTIONS -cp "${paths.join(':')}" org.apache.zookeeper.server.ZooKeeperServerMain`;
    },
    needs: 'java',
  },
};

export const SERVER_NAMES = Object.keys(SERVERS);

/** Returns `{ path }`, or `{ reason }` if the server is unavailable. */
export function findServer(name) {
  const { needs, test = [] } = SERVERS[name];
  const inPath = programInPath(name);
  // Prefer a working server program from the PATH. Don't do so for a server that `needs` a runtime: that is ZooKeeper,
  // which runs on Java and has no standard program named `zookeeper`.
  if (inPath !== undefined && needs === undefined && runs(inPath, test)) return { path: inPath };
  if (needs !== undefined && programInPath(needs) === undefined)
    return { reason: `${name} needs ${needs}, which is not in the PATH` };
  const path = join(CACHE, name);
  try {
    if (!existsSync(path)) fetchServers();
    return needs !== undefined || runs(path, test)
      ? { path }
      : { reason: `the fetched ${name} does not run on this machine` };
  } catch (error) {
    const why = String(error.stderr || error.message)
      .trim()
      .split('\n')
      .at(-1);
    return { reason: `no ${name} in the PATH, and fetching it failed: ${why}` };
  }
}

export function programInPath(name) {
  const folders = (process.env.PATH ?? '').split(delimiter).filter(Boolean);
  return folders.map((folder) => join(folder, name)).find(existsSync);
}

export function runs(path, args) {
  return spawnSync(path, args, { stdio: 'ignore', timeout: 30_000 }).status === 0;
}

/**
 * Downloads all test servers together. Most of the time goes into fetching the system's package lists, which then
 * happens only once.
 */
function fetchServers() {
  const work = mkdtempSync(join(tmpdir(), 'synod-servers-'));
  mkdirSync(join(CACHE, '..'), { recursive: true });
  const aside = mkdtempSync(`${CACHE}-`);
  try {
    aptIn(work)('download', ...Object.values(SERVERS).flatMap(({ packages }) => packages));
    unpackAll(work, aside);
    const libraries = readdirSync(join(aside, 'usr/lib')).find((it) => it.endsWith('-gnu'));
    for (const [name, { command }] of Object.entries(SERVERS)) {
      const text = `#!/bin/sh\nLD_LIBRARY_PATH="${CACHE}/usr/lib/${libraries}" exec ${command(CACHE)} "$@"\n`;
      writeFileSync(join(aside, name), text, { mode: 0o755 });
    }
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    if (!existsSync(CACHE)) renameSync(aside, CACHE);
  } finally {
    for (const folder of [work, aside]) rmSync(folder, { recursive: true, force: true });
  }
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const [name] = process.argv.slice(2);
  const { path, reason } =
    name in SERVERS ? findServer(name) : { reason: `usage: node tools/servers.mjs ${SERVER_NAMES.join('|')}` };
  if (path) process.stdout.write(`${path}\n`);
  else {
    process.stderr.write(`${reason}\n`);
    process.exitCode = 3;
  }
}
