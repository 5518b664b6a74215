import { VirtualClock } from '@synod/testkit';
import { WorkingMemory } from '../kernel/memory/working-memory.js';
import type { CheckpointSetback } from '../kernel/state/checkpoint-writer.js';

/** Working memory for a cluster with this memory limit, and the `load` that it sees, which a test may change. */
export function aWorkingMemory(lowestBytes = Infinity) {
  const clock = new VirtualClock();
  const load = { changedBytes: 0, pendingBytes: 0, setback: undefined as CheckpointSetback | undefined };
  const workingMemory = new WorkingMemory({
    view: load,
    limits: { lowestBytes },
    pendingBytes: () => load.pendingBytes,
    checkpointSetback: () => load.setback,
    timers: clock,
  });
  return { clock, load, workingMemory };
}
