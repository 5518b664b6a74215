import type { NamedSecret } from '@synod/jobs';
import type { Component } from '../../../kernel/components/component.js';
import type { Keyring } from '../keyring.js';

/** The name under which `synod cluster status` reports a problem with this coordinator's keys. */
export const KEYS_COMPONENT = 'secretsKeys';
const WORK = 'named secrets';

/** Reads the key file again, and keeps the component degraded while the file lacks a key that a secret needs. */
export function checkKeys(keyring: Keyring, secrets: readonly NamedSecret[], component: Component): void {
  keyring.reload();
  keyring.forgetUnused(new Set(secrets.map(({ encrypted }) => encrypted.keyFingerprint)));
  const problem = keyring.problem ?? missingKeyProblem(keyring, secrets);
  if (problem === undefined) component.succeed(WORK);
  else component.fail(problem, WORK);
}

function missingKeyProblem(keyring: Keyring, secrets: readonly NamedSecret[]): string | undefined {
  const { fingerprints } = keyring;
  const affected = secrets.filter(({ encrypted }) => !fingerprints.includes(encrypted.keyFingerprint));
  const lost = affected.find(({ encrypted }) => keyring.find(encrypted.keyFingerprint) === undefined);
  const example = lost ?? affected[0];
  if (example === undefined) return undefined;
  const key = `the key ${example.encrypted.keyFingerprint}, which the secret ${example.name} needs,`;
  return lost === undefined
    ? `${key} was removed from --secrets-key-file: put it back, or run synod secret rekey before this coordinator restarts`
    : `${key} is missing: give this coordinator the same --secrets-key-file as the others`;
}
