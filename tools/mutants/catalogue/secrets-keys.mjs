// Deliberate bugs that the tests must catch, in the keys for named secrets. They lose a secret, or a job that needs one.
import { edit, mutant } from '../mutant.mjs';
import { tests } from '../places.mjs';

const SECRETS = 'apps/coordinator/src/features/secrets';
const dies = [tests('apps/coordinator', 'rotation.spec')];
const quiet = [tests('apps/coordinator', 'keyring.spec')];

export const SECRETS_KEY_MUTANTS = [
  mutant({
    id: 'p31-dropped-key-is-forgotten',
    title: 'a key that leaves the file is forgotten while secrets need it',
    quietBecause: 'no key is checked against the secrets',
    edits: [edit(`${SECRETS}/keyring.ts`, '[...inUse, ...this.fingerprints]', 'this.fingerprints')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p31-rekey-ignores-members',
    title: 'rekey goes on while a member still encrypts with the old key',
    quietBecause: 'nothing is rekeyed',
    edits: [edit(`${SECRETS}/keys/member-keys.ts`, '([first]) => first === fingerprint', '() => true')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p9-taken-back-after-move',
    title: 'a coordinator takes back an attempt that its worker may have received elsewhere',
    quietBecause: 'every attempt is delivered',
    edits: [edit('libs/jobs/src/features/jobs/report-attempts.ts', 'if (hasMoved || ', 'if (')],
    dies: [tests('libs/jobs', 'lost-attempts.spec')],
    quiet: [tests('libs/jobs', 'change-delay.spec')],
  }),
];
