// Deliberate bugs that the tests must catch, in the grants of named secrets (pitfall P30).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const PLACES = {
  dies: [tests('libs/jobs', 'secrets/secrets.spec')],
  quiet: [testsNamed('libs/jobs', 'needs a value and queues at first', 'secrets/secrets.spec')],
};

export const NAMED_SECRET_MUTANTS = [
  mutant({
    id: 'p30-assigned-without-grant',
    title: 'a job is assigned although its secret was withdrawn while it waited',
    quietBecause: 'no grant is withdrawn',
    edits: [edit(jobs('features/jobs/assign-jobs.ts'), 'if (withoutSecret !== undefined)', 'if (false)')],
    ...PLACES,
  }),
  mutant({
    id: 'p30-move-keeps-secret',
    title: 'a job with a secret moves to a queue that is not granted it',
    quietBecause: 'no job is moved',
    edits: [edit(jobs('features/jobs/change-job.ts'), 'refusalOfMove(state, moved, queue)', 'undefined')],
    ...PLACES,
  }),
  mutant({
    id: 'p30-on-failure-inherits-secret',
    title: 'an on-failure job inherits a secret that its queue is not granted',
    quietBecause: 'no job fails',
    edits: [edit(jobs('life-cycle/on-failure.ts'), 'isGranted(state, secretName, defined.queue)', 'true')],
    ...PLACES,
  }),
  mutant({
    id: 'p30-token-takes-over-secret',
    title: 'a token grants the secret of another queue to its own',
    quietBecause: 'no token is limited to queues',
    edits: [edit(jobs('features/access/check-caller.ts'), 'state.secrets.get(command.name)?.queues ?? []', '[]')],
    ...PLACES,
  }),
];
