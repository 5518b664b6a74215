import { createHash, createPrivateKey } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { UsageError } from '@synod/config';
import { certificatesIn, currentCopy, keyFileModeProblem } from '@synod/rpc';
import type { SigningPlan } from './signing-options.js';

/** The certificate authority (CA) that this coordinator signs with. All fields but `fingerprint` are PEM. */
export interface Authority {
  readonly cert: string;
  readonly key: string;
  readonly fingerprint: string;
  /** All certificates in `--tls-ca`. There are two while the CA is being rotated. */
  readonly trusted: string;
}

/** Reads the CA's files on every call, so that they can be replaced while the coordinator runs. Throws UsageError. */
export async function readAuthority({ caFile, keyFile }: SigningPlan): Promise<Authority> {
  try {
    const problem = keyFileModeProblem((await stat(keyFile)).mode);
    if (problem !== undefined) throw new Error(`it ${problem}`);
    const key = createPrivateKey(await readFile(keyFile));
    if (key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw new Error('it is not a P-256 key');
    const all = certificatesIn(await readFile(caFile));
    const own = currentCopy(all.filter((it) => it.ca && it.checkPrivateKey(key)));
    if (own === undefined) throw new Error(`it belongs to no authority in ${caFile}`);
    return {
      cert: own.toString(),
      key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
      fingerprint: createHash('sha256').update(own.raw).digest('hex'),
      // Use the parsed certificates and not the file's text, which may also contain a private key.
      trusted: all.map((it) => it.toString()).join(''),
    };
  } catch (cause) {
    const message = `--tls-ca-key ${keyFile} can't sign certificates: ${(cause as Error).message}`;
    throw new UsageError({ code: 'invalidValue', option: 'tls-ca-key' }, message);
  }
}
