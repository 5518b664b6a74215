import { count, flag, only, optional, secretMark, text, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

const encryptedValue = record({
  /** Identifies the key that decrypts the value. */
  keyFingerprint: text,
  /** The mark makes a backup need a passphrase, because such a backup must hold the key too. */
  ciphertext: secretMark(text),
});
/** A secret's value. Coordinators encrypt it before they propose it, and the state machine never looks inside. */
export type EncryptedValue = ValueOf<typeof encryptedValue>;

const valueFacts = record({
  /** The size of the value as a JSON string, which is how workers measure a job. */
  jsonBytes: count,
  fitsHeader: flag,
});
/** What the state machine must know about a value, so that it assigns no job that a worker would refuse. */
export type ValueFacts = ValueOf<typeof valueFacts>;

export const namedSecret = record({
  name: text,
  order: count,
  /** Changes with every change of the secret, and is never reused. */
  revision: count,
  /** The queues whose jobs may use the secret, sorted. There is at least one. */
  queues: texts,
  encrypted: encryptedValue,
  /** When a user last set the value or the queues. */
  updatedAtMs: count,
  updatedBy: text,
  facts: optional(valueFacts),
});
/** A value that the cluster keeps, and that jobs refer to as `cluster:NAME`. Available since feature level 13. */
export type NamedSecret = ValueOf<typeof namedSecret>;

export const setSecretCommand = record({
  type: only('setSecret'),
  name: text,
  encrypted: optional(encryptedValue),
  /** Sorted, and not empty. */
  queues: optional(texts),
  /** Comes with `encrypted`. */
  facts: optional(valueFacts),
});
/** Creates a secret, or replaces its value, its queues or both. A new secret needs both. */
export type SetSecret = ValueOf<typeof setSecretCommand>;

export const deleteSecretCommand = record({ type: only('deleteSecret'), name: text });
export type DeleteSecret = ValueOf<typeof deleteSecretCommand>;

export const rekeySecretCommand = record({
  type: only('rekeySecret'),
  name: text,
  /** The revision whose value was encrypted again. The command is refused if the secret has changed since. */
  ifRevision: count,
  encrypted: encryptedValue,
});
/** Replaces a secret's value with the same value, encrypted with another key. */
export type RekeySecret = ValueOf<typeof rekeySecretCommand>;

// All replicas must use the same limits, so changing one needs a new feature level.
export const MAX_NAMED_SECRETS = 1_000;
/** The limit for the ciphertexts and queue names of all secrets together. */
export const MAX_NAMED_SECRETS_BYTES = 4 * 1024 * 1024;
/** The limit for the `jsonBytes` of all named secrets of one task. */
export const MAX_TASK_SECRETS_BYTES = 160 * 1024;
