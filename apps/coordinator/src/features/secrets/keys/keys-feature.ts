import type { CancelTimer } from '@synod/base';
import { callUnary, unary } from '@synod/rpc';
import { ADMIN } from '../../../api/access/permissions.js';
import { leaderWaitMs } from '../../../api/rpc-context.js';
import type { ProposeFor } from '../../../api/rpc-context.js';
import { defineRpcs } from '../../../api/rpc.js';
import type { Kernel } from '../../../kernel/kernel.js';
import type { Transport } from '../../../kernel/transport/transport.js';
import type { Feature } from '../../feature.js';
import type { Keyring } from '../keyring.js';
import { checkKeys } from './key-check.js';
import { MemberKeys } from './member-keys.js';
import { rekeySecrets } from './rekey.js';

export interface SecretsKeysOptions {
  readonly propose: ProposeFor;
  readonly keyring: Keyring;
  readonly transport: Pick<Transport, 'clusterClient'>;
}

const CHECK_INTERVAL_MS = 1_000;
/** How long another coordinator may take to report its keys. */
const PEER_DEADLINE_MS = 2_000;

/** Watches this coordinator's keys for named secrets, compares them with the other members' keys, and rotates them. */
export function secretsKeysFeature(kernel: Kernel, { propose, keyring, transport }: SecretsKeysOptions) {
  const { view, reads, members, timers, component } = kernel;
  const memberKeys = new MemberKeys({
    coordinatorId: members.selfId,
    otherIds: () => members.otherIds,
    fingerprintsAt: async (id) => {
      const options = { deadlineMs: PEER_DEADLINE_MS };
      const { member } = await callUnary(transport.clusterClient(id), 'getMemberStatus', { brief: true }, options);
      return member?.secretsKeys ?? [];
    },
  });
  let stopChecks: CancelTimer | undefined;
  return {
    rpcs: defineRpcs({
      rekeySecrets: {
        permission: ADMIN,
        http: {
          method: 'POST',
          path: '/v1/secrets:rekey',
          tag: 'secrets',
          summary: 'Encrypt all secrets with the first key of the key file',
          problems: [409],
          example: {},
        },
        handler: unary(async (_request, call) => {
          await reads.pass(leaderWaitMs(call.remainingMs));
          return rekeySecrets({
            secrets: view.secrets,
            keyring,
            memberKeys,
            propose: (command) =>
              propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call),
          });
        }),
      },
    }),
    exports: { memberKeys },
    status: () => {
      // Another member may be asking on behalf of an operator who has just changed the file.
      keyring.reload();
      return { secretsKeys: keyring.fingerprints };
    },
    start: () => {
      stopChecks = timers.every(CHECK_INTERVAL_MS, () => checkKeys(keyring, view.secrets.all(), component));
    },
    stop: () => stopChecks?.(),
  } satisfies Feature;
}
