/**
 * The files in which `synod dev` lists its clusters for the other programs of the same user (ADR 0109). The Python
 * library reads them too, in `synod/_local_cluster.py`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { BOOT_ID, processLookup } from '@synod/observability';

type Environment = Readonly<Record<string, string | undefined>>;

/** Names one process, and no later process that gets the same pid. */
export interface ProcessIdentity {
  readonly pid: number;
  readonly bootId: string;
  readonly startTime: string;
}

export interface LocalServer {
  readonly role: 'coordinator' | 'registry';
  /** The gRPC address, as 127.0.0.1:PORT. */
  readonly address: string;
  readonly httpAddress?: string | undefined;
  /** The process that has opened these ports. It is missing before the process listens, and once it begins to stop. */
  readonly process?: ProcessIdentity | undefined;
}

/** The content of one file. */
export interface LocalCluster {
  readonly host: string;
  /** The process of `synod dev`. */
  readonly supervisor: ProcessIdentity | undefined;
  readonly servers: readonly LocalServer[];
  /** The owner's admin token. It is missing until the cluster has accepted it. */
  readonly token?: string | undefined;
  /** The token in the console's link. */
  readonly consoleToken?: string | undefined;
}

const OUT_OF_DESCRIPTORS = new Set(['EMFILE', 'ENFILE']);

/** The folder with one file for each local cluster. */
export function localClustersFolder(env: Environment): string {
  const { SYNOD_LOCAL_DIR, XDG_CONFIG_HOME, HOME } = env;
  return SYNOD_LOCAL_DIR || join(XDG_CONFIG_HOME || join(HOME || homedir(), '.config'), 'synod', 'local');
}

/** Returns undefined if the process has ended. */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  const startTime = processLookup.startTime(pid);
  return startTime === undefined ? undefined : { pid, bootId: BOOT_ID, startTime };
}

export function isRunning(process: ProcessIdentity | undefined): boolean {
  return process?.bootId === BOOT_ID && processLookup.startTime(process.pid) === process.startTime;
}

/** Returns this user's local clusters, including those that were killed and have left their files behind. */
export function readLocalClusters(env: Environment): LocalCluster[] {
  const names = unlessUnreadable(() => readdirSync(localClustersFolder(env))) ?? [];
  return names
    .filter((name) => name.endsWith('.json'))
    .map((name) => readLocalCluster(join(localClustersFolder(env), name)))
    .filter((cluster) => cluster !== undefined);
}

/** Returns undefined if the file is missing or damaged. */
export function readLocalCluster(file: string): LocalCluster | undefined {
  const cluster = unlessUnreadable(() => JSON.parse(readFileSync(file, 'utf8')) as LocalCluster | null);
  return Array.isArray(cluster?.servers) ? cluster : undefined;
}

/** Most programs have no local cluster, and some have no home directory. Only a lack of descriptors is an error. */
function unlessUnreadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (OUT_OF_DESCRIPTORS.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return undefined;
  }
}
