import { factsOfValue, secretNameFromWire, secretUpdateFromWire } from '@synod/contracts';
import type { SecretUpdate } from '@synod/contracts';
import type { Command, JobsView, SetSecret } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireSecretInput, WireSetSecretResponseInput } from '@synod/wire';
import { checkQueue, maySee } from '../../api/access/caller.js';
import { OPERATE_QUEUE, READ } from '../../api/access/permissions.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { runInSlices } from '../../kernel/slices.js';
import type { Keyring } from './keyring.js';
import type { MemberKeys } from './keys/member-keys.js';
import { scheduleWarnings, valueWarnings, withdrawalWarnings } from './secret-warnings.js';

export interface SecretRpcModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly keyring: Pick<Keyring, 'encrypt'>;
  readonly memberKeys: Pick<MemberKeys, 'requireKnown'>;
  /** True if this coordinator makes scheduled backups without a passphrase. */
  readonly makesPlainBackups: boolean;
}

const PLAIN_BACKUPS_WARNING =
  'scheduled backups fail while there are named secrets and no passphrase: give the coordinators --backup-key-file';

/** The RPCs of SecretService that set, list and delete secrets. */
export function secretRpcs(modules: SecretRpcModules) {
  const { view, reads } = modules;
  return defineRpcs({
    setSecret: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'PUT',
        path: '/v1/secrets/{name}',
        tag: 'secrets',
        summary: 'Create a secret, or replace its value or its queues',
        inPath: ['name'],
        bodyRequired: true,
        problems: [409],
        example: { value: 'correct horse', queues: ['etl'] },
      },
      handler: unary((request, call) => setSecret(modules, secretUpdateFromWire(request), call)),
    },

    listSecrets: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/secrets',
        tag: 'secrets',
        summary: 'List the secrets by name, without their values',
      },
      handler: unary(async (_request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        return { secrets: visibleSecrets(view, call) };
      }),
    },

    deleteSecret: {
      permission: OPERATE_QUEUE,
      http: {
        method: 'DELETE',
        path: '/v1/secrets/{name}',
        tag: 'secrets',
        summary: 'Delete a secret',
        inPath: ['name'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const name = secretNameFromWire(request);
        await proposeChange(modules, { type: 'deleteSecret', name }, call);
        return { warnings: await runInSlices(scheduleWarnings(view, name, call)) };
      }),
    },
  });
}

async function setSecret(
  modules: SecretRpcModules,
  { name, value, queues }: SecretUpdate,
  call: CallContext,
): Promise<WireSetSecretResponseInput> {
  const { view, reads, keyring, memberKeys } = modules;
  for (const queue of queues ?? []) checkQueue(call, queue);
  await reads.pass(leaderWaitMs(call.remainingMs));
  const formerQueues = view.secrets.get(name)?.queues ?? [];
  // The value is encrypted here, so that neither the leader nor the log ever gets it in clear.
  const command: SetSecret = {
    type: 'setSecret',
    name,
    ...(value !== undefined && { encrypted: keyring.encrypt(name, value), facts: factsOfValue(value) }),
    ...(queues !== undefined && { queues }),
  };
  const keyWarnings = command.encrypted ? await memberKeys.requireKnown(command.encrypted.keyFingerprint) : [];
  const change = await proposeChange(modules, command, call);
  const warnings = [
    ...keyWarnings,
    ...(modules.makesPlainBackups ? [PLAIN_BACKUPS_WARNING] : []),
    ...(value === undefined ? [] : valueWarnings(value)),
    ...withdrawalWarnings(formerQueues, queues ?? formerQueues),
    ...(await runInSlices(scheduleWarnings(view, name, call))),
  ];
  return { change, warnings };
}

async function proposeChange({ propose }: SecretRpcModules, command: Command, call: CallContext): Promise<string> {
  const reply = await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  return expectReply(reply, 'secretChanged').change;
}

function visibleSecrets(view: JobsView, call: CallContext): WireSecretInput[] {
  return view.secrets
    .all()
    .map(({ name, queues, updatedAtMs, updatedBy, encrypted }) => ({
      name,
      queues: queues.filter((queue) => maySee(call, queue)),
      updatedAtMs,
      updatedBy,
      keyFingerprint: encrypted.keyFingerprint,
    }))
    .filter(({ queues }) => queues.length > 0)
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}
