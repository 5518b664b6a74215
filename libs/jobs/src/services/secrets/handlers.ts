import type { CommandEnvelope } from '../../model/commands/commands.js';
import { refused } from '../../model/commands/replies.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_NAMED_SECRETS, MAX_NAMED_SECRETS_BYTES } from '../../model/records/secrets/named-secret.js';
import type { DeleteSecret, NamedSecret, RekeySecret, SetSecret } from '../../model/records/secrets/named-secret.js';

type Content = Pick<NamedSecret, 'queues' | 'encrypted'>;

/** Creates a secret or changes it. What the command leaves out stays as it is. */
export function setSecret(state: JobsState, command: SetSecret, { principal, stampMs }: CommandEnvelope): StoredReply {
  const known = state.secrets.get(command.name);
  const { name, encrypted = known?.encrypted, queues = known?.queues } = command;
  if (encrypted === undefined || queues === undefined) {
    return refused({ code: 'secretIncomplete', name, missing: encrypted === undefined ? 'value' : 'queues' });
  }
  const refusal = refusalByLimits(state, { encrypted, queues }, known);
  if (refusal !== undefined) return refused(refusal);
  const revision = state.nextOrder();
  // The state machine's time stands still while a restored cluster is held.
  const updatedAtMs = Math.max(state.timeMs, stampMs);
  const order = known?.order ?? revision;
  const facts = command.encrypted === undefined ? known?.facts : command.facts;
  state.secrets.set({
    name,
    order,
    revision,
    queues,
    encrypted,
    updatedAtMs,
    updatedBy: principal,
    ...(facts && { facts }),
  });
  return { type: 'secretChanged', change: known === undefined ? 'created' : 'updated' };
}

/** Deletes a secret even if jobs and schedules use it, so that a leaked secret can always be withdrawn. */
export function deleteSecret(state: JobsState, { name }: DeleteSecret): StoredReply {
  const known = state.secrets.get(name);
  if (known === undefined) return refused({ code: 'secretUnknown', name });
  state.secrets.delete(known);
  return { type: 'secretChanged', change: 'deleted' };
}

export function rekeySecret(state: JobsState, { name, ifRevision, encrypted }: RekeySecret): StoredReply {
  const known = state.secrets.get(name);
  if (known === undefined) return refused({ code: 'secretUnknown', name });
  if (known.revision !== ifRevision) return refused({ code: 'revisionMismatch', revision: known.revision });
  state.secrets.set({ ...known, revision: state.nextOrder(), encrypted });
  return { type: 'secretChanged', change: 'updated' };
}

function refusalByLimits(
  { secrets }: JobsState,
  content: Content,
  replaced: NamedSecret | undefined,
): CommandRefusal | undefined {
  if (replaced === undefined && secrets.size >= MAX_NAMED_SECRETS) {
    return { code: 'tooManySecrets', limit: MAX_NAMED_SECRETS };
  }
  const others = secrets.all().filter((secret) => secret !== replaced);
  const totalBytes = others.reduce((sum, secret) => sum + bytesOf(secret), bytesOf(content));
  return totalBytes > MAX_NAMED_SECRETS_BYTES
    ? { code: 'secretsFull', limitBytes: MAX_NAMED_SECRETS_BYTES }
    : undefined;
}

function bytesOf({ queues, encrypted }: Content): number {
  return queues.reduce((sum, queue) => sum + queue.length, encrypted.ciphertext.length);
}
