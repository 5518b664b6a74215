import { namedSecret } from '../model/records/secrets/named-secret.js';
import type { NamedSecret } from '../model/records/secrets/named-secret.js';
import { readPage } from '../model/rows/page-records.js';
import { checkpointDamaged } from './restore-state.js';

const SECRET_PAGES = { letter: 'se', shape: namedSecret };

/** True if the checkpoint record with this key holds named secrets. */
export function isSecretsPage(key: string): boolean {
  return key.startsWith(`${SECRET_PAGES.letter}/`);
}

/** Decodes the value of such a record. Throws if it is damaged. */
export function secretsOfPage(value: unknown): readonly NamedSecret[] {
  const secrets = readPage(SECRET_PAGES, value);
  if (secrets === undefined) throw checkpointDamaged(SECRET_PAGES.letter, 'is no page');
  return secrets;
}
