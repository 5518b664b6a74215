import type { EncryptedValue } from '../../model/records/secrets/named-secret.js';
import { QUEUES, seenRevision, uses } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

const SECRETS = ['db', 'db.x'] as const;

export const SECRET_GENERATORS: Generators<'setSecret' | 'deleteSecret' | 'rekeySecret'> = {
  setSecret: (situation) => {
    const { dice } = situation;
    return {
      type: 'setSecret',
      name: dice.pick(SECRETS),
      ...(dice.chance(0.9) && {
        encrypted: someValue(situation),
        facts: { jsonBytes: 9, fitsHeader: dice.chance(0.8) },
      }),
      ...(dice.chance(0.9) && { queues: dice.chance(0.6) ? QUEUES : [dice.pick(QUEUES)] }),
    };
  },

  deleteSecret: (situation) => ({ type: 'deleteSecret', name: someName(situation) }),

  rekeySecret: (situation) => {
    const name = someName(situation);
    const ifRevision = seenRevision(situation, situation.view.secrets.get(name)?.revision);
    return { type: 'rekeySecret', name, ifRevision, encrypted: someValue(situation) };
  },
};

/** Sometimes gives a task a named secret. That is rare while there is none, because such a job is refused. */
export function someNamedSecret(situation: Situation): { readonly secrets?: Readonly<Record<string, string>> } {
  const probability = situation.view.secrets.all().length > 0 ? 0.15 : 0.01;
  return uses(situation, 13, probability) ? { secrets: { PASSWORD: `cluster:${someName(situation)}` } } : {};
}

/** Picks the name of a secret, if possible of one that exists. */
function someName({ dice, view }: Situation): string {
  return dice.pick(view.secrets.all())?.name ?? dice.pick(SECRETS);
}

function someValue({ dice }: Situation): EncryptedValue {
  return { keyFingerprint: dice.pick(['key1', 'key2']), ciphertext: `c${dice.integer(0, 999)}` };
}
