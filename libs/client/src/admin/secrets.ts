import { callUnary } from '@synod/rpc';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { SECRET_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, invalid, required } from '../convert/checks.js';
import type { Secret, SecretChange, SecretDeletion, SecretsRekeying } from '../generated/api-types.js';
import { isUnset } from '../values/plain.js';

/** What to set of a secret. A new secret needs both fields, and an existing one keeps what is left out. */
export interface SecretUpdate {
  /** Up to 64 KiB of text, which jobs get unchanged. */
  readonly value?: string;
  /** The queues whose jobs may use the secret. They replace its present queues. */
  readonly queues?: readonly string[];
}

/**
 * Manages named secrets, which a task's `secrets` refer to as `cluster:NAME`. No method returns a value. Available as
 * `client.secrets`.
 */
export class Secrets {
  static {
    rejectBadArguments(this.prototype, SECRET_CALLS satisfies MethodRules<Secrets>);
  }

  /** @internal Use `client.secrets`. */
  constructor(private readonly calls: Calls) {}

  /** Creates a secret, or replaces its value, its queues or both. */
  async set(name: string, update: SecretUpdate, options: CallOptions = {}): Promise<SecretChange> {
    const { value, queues } = checked('SetSecretRequest', required(update, 'update'));
    // An unset environment variable would otherwise keep the old value in silence.
    if ('value' in update && isUnset(value)) throw invalid('value', 'is undefined: give a text, or leave it out');
    // The cluster can't tell an empty list from a missing one, and would keep the present queues.
    if (queues?.length === 0) throw invalid('queues', 'is empty: name at least one queue, or delete the secret');
    const { change, warnings } = await this.calls.change(
      ({ secrets }, once) => callUnary(secrets, 'setSecret', { name, value, queues }, once),
      options,
    );
    return { change, warnings };
  }

  /** Returns the secrets without their values, sorted by name. */
  async list(options: CallOptions = {}): Promise<readonly Secret[]> {
    const response = await this.calls.withFailover(
      ({ secrets }, once) => callUnary(secrets, 'listSecrets', {}, once),
      options,
    );
    return response.secrets.map((secret) => ({ ...secret, updatedAtMs: Number(secret.updatedAtMs) }));
  }

  /**
   * Deletes a secret, even if it is in use. A job that refers to it then fails instead of starting.
   * @throws SynodClientError `notFound` if the secret doesn't exist
   */
  async delete(name: string, options: CallOptions = {}): Promise<SecretDeletion> {
    const { warnings } = await this.calls.change(
      ({ secrets }, once) => callUnary(secrets, 'deleteSecret', { name }, once),
      options,
    );
    return { warnings };
  }

  /** Encrypts all secrets with the first key of the coordinators' key file. Afterwards no other key is needed. */
  async rekey(options: CallOptions = {}): Promise<SecretsRekeying> {
    const { keyFingerprint, rekeyed, warnings } = await this.calls.change(
      ({ secrets }, once) => callUnary(secrets, 'rekeySecrets', {}, once),
      options,
    );
    return { keyFingerprint, rekeyed, warnings };
  }
}
