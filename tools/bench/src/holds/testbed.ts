import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { SynodWorker } from '@synod/client';
import { LocalCluster } from '@synod/e2e';
import { withProbes } from '../backlog/probes.js';
import { LIMIT_MS } from '../stalls/waiting.js';

/** The coordinator that has the large state. */
export const MEASURED = 'c1';
/** The coordinator that joins for the calls between members. */
export const JOINER = 'c2';
/** A cluster never grows from one voter to two, so another coordinator joins too. */
export const JOINERS = [JOINER, 'c3'];
/** The coordinator that starts from a backup of the large state. */
export const RESTORED = 'c4';

/** A backup with named secrets must be encrypted. */
export const BACKUP_KEY = 'the passphrase of the benchmark';

/** Prepares a cluster of one, with the options that some RPCs need. */
export async function createCluster(): Promise<LocalCluster> {
  const cluster: LocalCluster = await LocalCluster.create({
    coordinators: 1,
    joining: 3,
    agents: 0,
    startLimitMs: LIMIT_MS,
    coordinatorWrapper: withProbes,
    argsOf: (id) => [
      `--secrets-key-file=${keyFileOf(cluster)}`,
      `--value-store=${join(cluster.directory, 'values')}`,
      `--backup-key=${BACKUP_KEY}`,
      `--backup-dir=${backupDirectoryOf(cluster, id)}`,
    ],
  });
  addSecretsKey(cluster);
  for (const id of [MEASURED, ...JOINERS, RESTORED]) mkdirSync(backupDirectoryOf(cluster, id));
  return cluster;
}

export function backupDirectoryOf(cluster: LocalCluster, id: string): string {
  return join(cluster.directory, `${id}-backups`);
}

/** Puts a new key at the top of the key file. */
export function addSecretsKey(cluster: LocalCluster): void {
  const file = keyFileOf(cluster);
  const olderKeys = existsSync(file) ? readFileSync(file, 'utf8') : '';
  writeFileSync(file, `${randomBytes(32).toString('hex')}\n${olderKeys}`, { mode: 0o600 });
}

function keyFileOf(cluster: LocalCluster): string {
  return join(cluster.directory, 'secrets.key');
}

export async function startWorker(cluster: LocalCluster): Promise<SynodWorker> {
  const worker = new SynodWorker({
    addresses: [cluster.addressOf(MEASURED)],
    workerId: 'handlers',
    capacity: 1_000,
    log: false,
    handlers: {
      noop: () => undefined,
      fail: () => {
        throw new Error('the order is unknown');
      },
      print: ({ log }) => {
        for (let line = 0; line < 10_000; line += 1) log(`line ${line}`);
        // The coordinator archives the output of failed attempts.
        throw new Error('the report is incomplete');
      },
    },
  });
  await worker.start();
  return worker;
}

/** Starts a server on loopback that accepts every notification. */
export async function startReceiver(): Promise<{ readonly url: string; stop(): Promise<void> }> {
  const server = createServer((request, response) => request.resume().on('end', () => response.end()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    stop: async () => {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}
