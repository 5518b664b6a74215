// A coordinator serves nobody below `MIN_SERVING_LEVEL`, and a running member that doesn't support that level blocks the
// raise (ADR 0004). So the coordinator exits if it finds such a member: at its start, or for as long as its state is
// below that level.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TypedError } from '@synod/base';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { MemberSet } from '@synod/consensus';
import { decodeStateRecord } from '@synod/contracts';
import { MEMBERS_KEY_PREFIX, membersOfPage } from '@synod/jobs';
import type { RpcSecurity } from '@synod/rpc';
import { diskHealth, readCheckpointRecord, readIdentityFile } from '@synod/storage';
import { EXIT_STATUS } from '../death.js';
import type { LevelGate } from '../leadership/level-gate.js';
import type { Die } from '../replica/replica-host.js';
import { logOf } from '../storage/data-directory.js';
import type { Member } from './member.js';
import { askPeerVersions, whyPeersAreOutdated } from './outdated-peers.js';
import { membersOf } from './roster.js';
import type { Roster } from './roster.js';

/**
 * An empty file in the data directory, which says that the state has reached `MIN_SERVING_LEVEL`. The check at the
 * start needs to know that before the state is loaded. Without the file, the peers are asked once more.
 */
const MARKER_FILE = 'has-served';

const CHECK_INTERVAL_MS = 1_000;

class OutdatedPeers extends TypedError<{ readonly code: 'outdatedPeers' }> {
  readonly exitStatus = EXIT_STATUS.outdatedPeers;
}

export interface StartCheckOptions {
  readonly directory: string;
  /** The value of `--initial-members`, whose addresses may be newer than the stored ones. */
  readonly members: readonly Member[] | undefined;
  /** The addresses through which a coordinator with an empty data directory would join a cluster. */
  readonly joinAddresses: readonly string[];
  readonly security: RpcSecurity;
}

/**
 * Throws if running members keep the cluster below `MIN_SERVING_LEVEL`. It changes nothing in the data directory, so
 * call it before the storage is opened: the release that wrote the directory can then start on it again.
 */
export async function checkPeersAtStart(options: StartCheckOptions): Promise<void> {
  const { directory, members = [], joinAddresses, security } = options;
  if (existsSync(join(directory, MARKER_FILE))) return;
  const identity = await readIdentityFile(logOf(directory));
  let addresses = joinAddresses;
  if (identity !== undefined) {
    const stored = (await checkpointedMembers(directory)) ?? membersOf(identity);
    addresses = stored.members
      .filter(({ nodeId }) => nodeId !== identity.nodeId)
      .flatMap(({ nodeId, address }) => [address, members.find(({ id }) => id === nodeId)?.address ?? address]);
  }
  const why = whyPeersAreOutdated(await askPeerVersions([...new Set(addresses)], identity?.clusterId, security));
  if (why === undefined) return;
  throw new OutdatedPeers({ code: 'outdatedPeers' }, `${why}. This start has changed nothing in ${directory}`);
}

/**
 * Returns the members as of the last checkpoint, or undefined if they had never changed by then. Also returns undefined
 * on a full disk, which has no room for the lock files that reading a checkpoint needs.
 */
async function checkpointedMembers(directory: string): Promise<MemberSet | undefined> {
  if ((await diskHealth(directory)).level === 'full') return undefined;
  const record = await readCheckpointRecord(directory, MEMBERS_KEY_PREFIX);
  return record && membersOfPage(decodeStateRecord(record).value);
}

export interface PeerWatchModules {
  readonly directory: string;
  readonly clusterId: string;
  readonly roster: Pick<Roster, 'others'>;
  readonly levelGate: Pick<LevelGate, 'opened'>;
  readonly security: RpcSecurity;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly die: Die;
}

/**
 * Ends the process if an outdated member starts before the state has reached `MIN_SERVING_LEVEL`. Returns a function
 * that stops watching.
 */
export function watchPeers(modules: PeerWatchModules): CancelTimer {
  const { directory, clusterId, roster, levelGate, security, timers, logger, die } = modules;
  let isWatching = true;
  const check = async (): Promise<void> => {
    const addresses = roster.others.map(({ address }) => address);
    const why = whyPeersAreOutdated(await askPeerVersions(addresses, clusterId, security));
    if (why !== undefined && isWatching) die(why, 'outdatedPeers');
  };
  const cancelChecks = timers.every(CHECK_INTERVAL_MS, () => void check());
  const stop = (): void => {
    isWatching = false;
    cancelChecks();
  };
  levelGate.opened
    .then(() => {
      stop();
      return writeFile(join(directory, MARKER_FILE), '');
    })
    .catch((error: unknown) => logger.warn({ error, file: MARKER_FILE }, 'a file could not be written'));
  return stop;
}
