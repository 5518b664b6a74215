import type { MovedQueue, StayReason } from '../../index.js';

const EXPLANATIONS: Readonly<Record<StayReason, string>> = {
  flow: 'Jobs of flows. Let them finish at the source',
  scheduler: 'Job schedulers and their runs. Upsert the schedulers at the destination, and remove both at the source',
  paused: 'Paused jobs. Resume them, or pass --include-paused',
  idTaken: 'Another job has the id at the destination. Remove one of the two',
  deduplicationIdTaken: 'Another job has the deduplication id at the destination',
  refused: "Jobs that can't be read or stored",
  addedMeanwhile: 'Jobs that were added or changed during the move. Switch the producers, and move again',
};

/** Returns the lines that the command prints for a queue. */
export function summaryOf(result: MovedQueue, dryRun: boolean): string[] {
  const { queue, synodQueue, moved, stayed, pausedAtDestination } = result;
  const counts = dryRun
    ? `${moved} would move, ${stayed.length} would stay`
    : `${moved} moved, ${stayed.length} stayed`;
  const lines = [`${queue} (${synodQueue} in Synod): ${counts}`];
  if (pausedAtDestination) {
    lines.push(`  The queue ${dryRun ? 'would be' : 'is'} paused at the destination, until you resume it there.`);
  }
  for (const [reason, explanation] of Object.entries(EXPLANATIONS)) {
    const jobs = stayed.filter((job) => job.reason === reason);
    if (jobs.length > 0) lines.push(`  ${explanation}:`);
    for (const { id, detail } of jobs) lines.push(detail === undefined ? `    ${id}` : `    ${id}: ${detail}`);
  }
  return lines;
}
