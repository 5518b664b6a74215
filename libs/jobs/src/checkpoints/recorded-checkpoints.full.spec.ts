// The generated logs of `checkpoint.full.spec.ts` have only the basic commands. The recorded logs have those of every
// released feature, at the levels at which a coordinator no longer serves, and where the fuzzer therefore can't go.
import { SeededRandom, TEST_SEED, expectCoverage } from '@synod/testkit';
import { createJobsStateMachine } from '../state-machine/state-machine.js';
import {
  asRows,
  CheckpointedReplica,
  checkpointOf,
  derivedViewOf,
  viewOf,
} from '../testing/checkpoint-replicas.spec-support.js';
import { applyRecorded, readLog, RECORDED_LOGS } from '../testing/recorded-logs.spec-support.js';
import type { RecordedLog } from '../testing/recorded-logs.spec-support.js';

const FLUSH_PROBABILITY = 0.05;
/** The share of the flushes after which the replica restarts. */
const RESTART_PROBABILITY = 0.3;

/** The kinds of record that must have been in a checkpoint, by the letters of their keys. */
const KEPT_KINDS =
  'c d dj dp e f g h i j k kb kd kj kr m n o p q qk r s se t td tr tu u v vb vr vs vu w wf wr x xs y z';
/** The kinds of record that must have been deleted from a checkpoint. */
const GONE_KINDS = 'c d dj dp e f g h i j k kb kr n o p q qk r s t v vb vu w wr x xs z';

/** Replays a log, and expects its recorded hashes. Returns the kinds of change that the checkpoint has seen. */
function replayWithRestarts({ options, entries }: RecordedLog, random: SeededRandom): readonly string[] {
  const seen: string[] = [];
  let replica = new CheckpointedReplica(createJobsStateMachine(options));
  for (const entry of entries) {
    const { machine } = replica;
    applyRecorded(machine, entry);
    expect(machine.stateHash()).toBe(entry.stateHash);
    if (entry.newGroup !== undefined) {
      // A restore or a recovery replaces the whole checkpoint.
      machine.takeChanges();
      seen.push(...replica.seen.keys());
      replica = new CheckpointedReplica(machine, checkpointOf(machine.records()));
    }
    // Packing none, one or all of the changed rows catches pages in every form.
    machine.prepareChanges(random.pick([0, 1, Infinity]));
    if (!random.chance(FLUSH_PROBABILITY)) continue;
    replica.flush();
    if (!random.chance(RESTART_PROBABILITY)) continue;
    seen.push(...replica.seen.keys());
    replica = restarted(replica, options, random);
  }
  return [...seen, ...replica.seen.keys()];
}

/** Restores the checkpoint both from its stored packs and from their rows, and returns one of the two replicas. */
function restarted(replica: CheckpointedReplica, options: RecordedLog['options'], random: SeededRandom) {
  const loaded = replica.restored(options, (records) => records);
  const rebuilt = replica.restored(options, asRows);
  expect(viewOf(loaded.machine)).toBe(viewOf(replica.machine));
  expect(derivedViewOf(loaded.machine)).toBe(derivedViewOf(rebuilt.machine));
  return random.pick([loaded, rebuilt]);
}

describe('a checkpoint that is built from the changes of a recorded log', () => {
  const seen = new Set<string>();

  it.each(RECORDED_LOGS)('matches the state, and restores to one that continues like the release: %s', (file) => {
    for (const change of replayWithRestarts(readLog(file), new SeededRandom(TEST_SEED))) seen.add(change);
  });

  it('has gained and lost the records of the released features', () => {
    expectCoverage(() => {
      expect(KEPT_KINDS.split(' ').filter((kind) => !seen.has(`kept ${kind}`))).toEqual([]);
      expect(GONE_KINDS.split(' ').filter((kind) => !seen.has(`gone ${kind}`))).toEqual([]);
    });
  });
});
