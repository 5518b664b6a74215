import { CliError } from '../errors/failure.js';
import { newSecretsKey, SECRETS_KEY_FILE } from '../setup/secrets-key.js';
import type { SecretStore } from './secret-store.js';

/** Creates the Kubernetes Secret with the key for named secrets, unless it exists. Returns true if it was created. */
export async function provideKeySecret(store: Pick<SecretStore, 'read' | 'create'>, name: string): Promise<boolean> {
  const existing = await store.read(name);
  if (existing === undefined) {
    await store.create(name, { [SECRETS_KEY_FILE]: newSecretsKey() });
    return true;
  }
  if (existing[SECRETS_KEY_FILE]) return false;
  throw new CliError(
    'fileMalformed',
    `the Secret ${name} has no ${SECRETS_KEY_FILE}: store the key under that name, or delete the Secret to get a new key`,
  );
}
