import { execFileSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { until } from '@synod/e2e';
import { connectToRedis } from './redis-client.js';
import type { Keep } from './resources.js';
import { HOST, PeerServer } from './servers.js';
import type { Installed, RunOptions, ServerProgram } from './servers.js';

const POSTGRES_USER = 'bench';
const QUORUM_STANDBYS = "select count(*) from pg_stat_replication where sync_state = 'quorum'";

/**
 * Starts a Redis primary and its replicas, `copies` servers in all, and returns them with the primary first. Each
 * flushes its append-only file before it answers.
 */
export async function startRedis(
  { servers: { redis }, packages }: Installed<'redis'>,
  copies: number,
  keep: Keep,
): Promise<[PeerServer, ...PeerServer[]]> {
  const primary = keep(await redisServer(redis, ['--repl-diskless-sync-delay', '0']));
  const servers: [PeerServer, ...PeerServer[]] = [primary];
  while (servers.length < copies) {
    servers.push(keep(await redisServer(redis, ['--replicaof', ...primary.address.split(':')])));
  }
  const client = connectToRedis(primary.address, packages);
  await until('the replicas of Redis', async () => {
    const online = (await client.info('replication')).match(/state=online/g) ?? [];
    return online.length === copies - 1 ? true : undefined;
  });
  await client.quit();
  return servers;
}

export function redisName(copies: number): string {
  return copies === 1 ? '1 Redis that flushes always' : `Redis with ${copies - 1} replicas`;
}

/** Starts a Redis server that flushes each write before it answers, unless `flags` say otherwise. */
export function redisServer({ path, libraries }: ServerProgram, flags: readonly string[]): Promise<PeerServer> {
  return PeerServer.start(libraries, 'SIGTERM', (directory, port) => [
    path,
    '--bind',
    HOST,
    '--port',
    port,
    '--dir',
    directory,
    '--save',
    '',
    '--appendonly',
    'yes',
    '--appendfsync',
    'always',
    ...flags,
  ]);
}

/**
 * Starts a Postgres primary and its standbys, `copies` servers in all, and returns them with the primary first. A
 * commit is confirmed when a majority of them has flushed it. The database `postgres` is open to the user `bench`.
 */
export async function startPostgres(
  { servers: { postgres } }: Installed<'postgres'>,
  copies: number,
  keep: Keep,
): Promise<PeerServer[]> {
  const quorum = copies === 1 ? [] : [`synchronous_standby_names=ANY ${Math.floor(copies / 2)} (*)`];
  const initdb = ['initdb', '--username', POSTGRES_USER, '--auth', 'trust', '--encoding', 'UTF8'];
  const primary = keep(await postgresServer(postgres, initdb, quorum));
  const url = `postgres://${POSTGRES_USER}@${primary.address}/postgres`;
  const untilStandbys = (count: number): Promise<boolean> =>
    until(`Postgres with ${count} standbys`, () => {
      const printed = runTool(postgres, ['psql', '--no-psqlrc', '--tuples-only', '--command', QUORUM_STANDBYS, url]);
      return Number(printed) === count ? true : undefined;
    });
  await untilStandbys(0);
  const servers = [primary];
  while (servers.length < copies) {
    const baseBackup = [
      'pg_basebackup',
      `--dbname=${url}`,
      '--checkpoint=fast',
      '--write-recovery-conf',
      '--create-slot',
      `--slot=standby_${servers.length}`,
    ];
    servers.push(keep(await postgresServer(postgres, baseBackup, [])));
  }
  await untilStandbys(copies - 1);
  return servers;
}

/** Starts Postgres on a data directory that the command `createData` fills. */
function postgresServer(
  postgres: ServerProgram,
  createData: readonly string[],
  extraSettings: readonly string[],
): Promise<PeerServer> {
  return PeerServer.start(postgres.libraries, 'SIGINT', (directory, port, options) => {
    const data = join(directory, 'data');
    runTool(postgres, [...createData, '--pgdata', data, '--no-sync'], options);
    const settings = [
      `listen_addresses=${HOST}`,
      `port=${port}`,
      'unix_socket_directories=',
      'shared_buffers=512MB',
      ...extraSettings,
    ];
    return [postgres.path, '-D', data, ...settings.flatMap((setting) => ['-c', setting])];
  });
}

/** Runs one of the programs that come with Postgres, and returns its output. */
function runTool(
  { path, libraries }: ServerProgram,
  [tool = '', ...args]: readonly string[],
  options?: RunOptions,
): string {
  // If only the server was unpacked, the client programs are those that the system already had.
  const PATH = [dirname(realpathSync(path)), process.env['PATH']].join(delimiter);
  const env = { ...process.env, PATH, LD_LIBRARY_PATH: libraries };
  return execFileSync(tool, args, { ...options, env, encoding: 'utf8', stdio: 'pipe' });
}
