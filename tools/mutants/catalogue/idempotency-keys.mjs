// Deliberate bugs in the room for idempotency keys (pitfalls P9 and P22).
import { edit, mutant } from '../mutant.mjs';
import { FUZZER, tests } from '../places.mjs';

const features = (file) => `libs/jobs/src/features/${file}`;
const ROOM = features('idempotency-keys/room-for-keys.ts');

const BY_FUZZER = { dies: [FUZZER], quiet: [tests('libs/jobs', 'submission-hashes.spec')] };

export const IDEMPOTENCY_KEY_MUTANTS = [
  mutant({
    id: 'p9-full-pool-drops-users-key',
    title: "a full pool drops a user's idempotency key, instead of refusing the new one",
    quietBecause: 'the pool is never full',
    edits: [edit(ROOM, "kind === 'user' && featureLevel >= LASTING_KEYS_LEVEL", 'false')],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-queue-takes-all-room-for-keys',
    title: 'the largest queue may take the last tenth of the room for idempotency keys',
    quietBecause: 'the pool is never nearly full',
    edits: [edit(ROOM, 'left < spare &&', 'left < 0 &&')],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-generated-key-refused',
    title: "a generated idempotency key is refused when the room for users' keys is full",
    quietBecause: 'the pool is never full',
    edits: [
      edit(ROOM, 'weight === 0 || !refusesKeys(state, kind)', "weight === 0 || !refusesKeys(state, 'user')"),
      edit(ROOM, 'keyCapacity(state, kind)', "keyCapacity(state, 'user')"),
    ],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-known-key-refused',
    title: 'a full pool refuses a repeated submission, instead of answering it',
    quietBecause: 'the pool is never full',
    edits: [
      edit(
        features('jobs/submit-jobs.ts'),
        '    answerOfKey(state, entry, idempotencyKey, hashes, count) ??',
        '    makeRoomForKeys(state, { kind, queue, weight }) ?? answerOfKey(state, entry, idempotencyKey, hashes, count) ??',
      ),
    ],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-trigger-key-needs-no-room',
    title: "a trigger's idempotency key is stored without room",
    quietBecause: 'the pool is never full',
    edits: [edit(features('schedules/trigger-keys.ts'), 'queue, weight: 1 }', 'queue, weight: 0 }')],
    ...BY_FUZZER,
  }),
];
