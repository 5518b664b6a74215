import type { JobSpec } from '@synod/jobs';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import type { Keyring } from './keyring.js';
import { secretRpcs } from './secret-rpcs.js';
import type { SecretRpcModules } from './secret-rpcs.js';
import { withSecretValues } from './secret-values.js';

export { Keyring } from './keyring.js';
export { decryptValue } from './keys/cipher.js';
export { KEYS_COMPONENT } from './keys/key-check.js';
export { formatKeys, parseKeys } from './keys/key-file.js';
export type { SecretsKey } from './keys/key-file.js';
export { secretsKeysFeature } from './keys/keys-feature.js';
export { restoreKeys } from './keys/restore-keys.js';

interface SecretsOptions extends Pick<SecretRpcModules, 'memberKeys' | 'makesPlainBackups'> {
  readonly propose: ProposeFor;
  readonly keyring: Keyring;
}

/** Implements named secrets: setting, listing and deleting them, and decrypting them for assignments. */
export function secretsFeature({ view, reads }: Kernel, options: SecretsOptions) {
  const { propose, keyring, memberKeys, makesPlainBackups } = options;
  return {
    rpcs: secretRpcs({ view, reads, propose, keyring, memberKeys, makesPlainBackups }),
    exports: { withSecretValues: (spec: JobSpec) => withSecretValues(spec, view.secrets, keyring) },
  } satisfies Feature;
}
