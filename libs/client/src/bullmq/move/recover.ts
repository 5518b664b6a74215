import { recoverInbound, withdrawSurplus } from './inbound-batch.js';
import { readJournal, type Journal } from './journal.js';
import { finishOutbound } from './outbound-batch.js';
import type { QueueMove } from './queue-move.js';

/** Finishes the journal's batch, whichever mover has started it, and returns the journal. A dry run only reads it. */
export async function finishJournal(move: QueueMove): Promise<Journal> {
  const { direction, dryRun } = move.settings;
  for (;;) {
    const journal = await readJournal(move.redis);
    const { token, step } = journal;
    if (!step || dryRun) return journal;
    if (step.name === 'inbound') {
      const moved = await recoverInbound(move, { token, jobs: step.items });
      if (direction === 'fromRedis') move.moved += moved;
    } else if (step.name === 'outbound') {
      const moved = await finishOutbound(move, token, step.items);
      if (direction === 'toRedis') move.moved += moved;
    } else {
      await withdrawSurplus(move, token, step.items);
    }
  }
}
