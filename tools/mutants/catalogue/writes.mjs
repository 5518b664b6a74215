// Deliberate bugs in the identities of writes (pitfall P38).
import { edit, mutant } from '../mutant.mjs';
import { FAULT_FREE_WRITES, WRITES } from '../places.mjs';

const coordinator = (file) => `apps/coordinator/src/features/writes/${file}`;
const APPLY_WRITE = 'libs/jobs/src/features/writes/apply-write.ts';

function writeMutant(name, title, change) {
  return mutant({
    id: `p38-${name}`,
    title,
    quietBecause: 'the first try of every write is answered',
    edits: [change],
    dies: [WRITES],
    quiet: [FAULT_FREE_WRITES],
  });
}

export const WRITE_MUTANTS = [
  writeMutant(
    'no-identity',
    'the library sends its writes without an identity',
    edit('libs/client/src/connection/calls.ts', 'identity: write?.identity', 'identity: undefined'),
  ),
  writeMutant(
    'refusal-without-fence',
    'a retry is refused without fencing the earlier tries',
    edit(coordinator('write-handlers.ts'), ' || (isFinal && mayBeRetry(write))', ''),
  ),
  writeMutant(
    'refused-submission-without-fence',
    'the retry of a submission is refused without fencing the earlier tries',
    edit(coordinator('submit-once.ts'), 'write === undefined || !mayBeRetry(write)', 'true'),
  ),
  writeMutant(
    'eviction-without-floor',
    'a write is forgotten without raising the floor',
    edit(APPLY_WRITE, 'stampFloors.writeForgotten(oldest.slot);', ''),
  ),
  writeMutant(
    'dropped-key-without-floor',
    'an idempotency key is dropped without raising a floor',
    edit(
      'libs/jobs/src/model/tables/keys/stamp-floors.ts',
      "this.raise(cause === 'expired' ? nameOfLifetime(lifetimeMs) : nameOfQueue(queue), slot);",
      "if (cause === 'expired') this.raise(nameOfLifetime(lifetimeMs), slot);",
    ),
  ),
  writeMutant(
    'repeat-without-first-answer',
    'a repeat is told only what the stored reply says',
    edit(coordinator('write-call.ts'), '{ answer: json }', "{ answer: '{}' }"),
  ),
];
