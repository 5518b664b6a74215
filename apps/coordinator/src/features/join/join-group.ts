import { sleep } from '@synod/base';
import type { Logger, Timers } from '@synod/base';
import { UsageError } from '@synod/config';
import { memberSetFromWire } from '@synod/contracts';
import { callUnary, ClientPool, RpcError } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import type { LogIdentity } from '@synod/storage';
import { services } from '@synod/wire';
import type { FirstStart } from '../../kernel/members/first-start.js';

export interface JoinModules {
  readonly id: string;
  readonly address: string;
  /** Addresses of existing members. One reachable member is enough. */
  readonly join: readonly string[];
  /** The join token. It is empty if the coordinator's certificate is to admit it (`--auto-join`). */
  readonly token: string;
  readonly replaces: string | undefined;
  readonly first: FirstStart;
  readonly security: RpcSecurity;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const DEADLINE_MS = 15_000;
const RETRY_MS = 500;
/** How long `tryJoinGroup` keeps retrying, at the least. */
const ROUND_MS = 5_000;
/** The gRPC statuses that abort the startup when joining fails. */
const FATAL_STATUSES = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'FAILED_PRECONDITION',
  'INVALID_ARGUMENT',
  'UNIMPLEMENTED',
]);

/**
 * Asks an existing cluster to admit this coordinator as a member, and retries until a member answers. This doesn't copy
 * the cluster's state, which arrives later through normal replication.
 */
export async function joinGroup(modules: JoinModules): Promise<LogIdentity> {
  for (;;) {
    const identity = await tryJoinGroup(modules);
    if (identity !== undefined) return identity;
  }
}

/** Like {@link joinGroup}, but returns undefined once a few seconds have passed and every address was tried. */
export async function tryJoinGroup(modules: JoinModules): Promise<LogIdentity | undefined> {
  const { join, timers, logger, signal } = modules;
  const clients = new ClientPool(services.PaxosService, modules.security);
  const round = { isOver: false };
  const cancelTimer = timers.after(ROUND_MS, () => {
    round.isOver = true;
  });
  try {
    for (let attempt = 0; attempt < join.length || !round.isOver; attempt += 1) {
      const address = join[attempt % join.length] ?? '';
      try {
        return await requestJoin(modules, clients.get(address));
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        if (FATAL_STATUSES.has(error.status))
          throw new UsageError({ code: 'invalidCombination', option: 'join' }, `${address}: ${error.message}`);
        if (attempt < join.length)
          logger.warn({ address, reason: error.message }, 'cannot join the group yet: retrying');
      }
      await sleep(timers, RETRY_MS);
      signal.throwIfAborted();
    }
    return undefined;
  } finally {
    cancelTimer();
    clients.close();
  }
}

async function requestJoin(
  { id, address, token, replaces = '', first }: JoinModules,
  client: InstanceType<(typeof services)['PaxosService']>,
): Promise<LogIdentity> {
  const member = { nodeId: id, address, storageId: first.storageId, replaces };
  const { group } = await callUnary(client, 'joinGroup', { member, token }, { deadlineMs: DEADLINE_MS });
  const joined = memberSetFromWire(group?.members ?? null);
  const { clusterId = '', formerClusterIds = [], groupId = 0, base = '0' } = group ?? {};
  const { storageId } = first;
  return {
    formatVersion: 1,
    clusterId,
    formerClusterIds,
    groupId,
    nodeId: id,
    storageId,
    initialMembers: [],
    base: Number(base),
    joined,
    ...(group?.needsTokens ? { needsTokens: true } : {}),
  };
}
