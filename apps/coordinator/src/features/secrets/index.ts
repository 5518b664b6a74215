import type { JobSpec } from '@synod/jobs';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { Keyring } from './keyring.js';
import { secretRpcs } from './secret-rpcs.js';
import { withSecretValues } from './secret-values.js';

interface SecretsOptions {
  readonly propose: ProposeFor;
  /** If undefined, this coordinator has no key. */
  readonly keyring?: Keyring | undefined;
}

/** Implements named secrets: setting, listing and deleting them, and decrypting them for assignments. */
export function secretsFeature({ view, reads }: Kernel, { propose, keyring = new Keyring() }: SecretsOptions) {
  return {
    rpcs: secretRpcs({ view, reads, propose, keyring }),
    exports: { withSecretValues: (spec: JobSpec) => withSecretValues(spec, view.secrets, keyring) },
  } satisfies Feature;
}
