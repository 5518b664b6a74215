import type { JobRecord, JobsView, TurnPlace } from '@synod/jobs';
import { queueShares } from '../order/shares.js';

/** Describes the share of `queue`. Its rivals stay unnamed, because the caller's token may not cover their queues. */
export function shareText(view: JobsView, queue: string, rivals: ReadonlySet<string>): string {
  const shares = queueShares(view);
  const { share = 0, weight = 1 } = shares.get(queue) ?? {};
  const lower = [...shares].filter(([name, rival]) => rivals.has(name) && rival.share * weight < share * rival.weight);
  const rank = lower.length === 0 ? 'the lowest' : `number ${lower.length + 1}`;
  return (
    `queue ${queue} has a share of ${Math.round(100 * share)}% with weight ${weight}: by share for its weight, ` +
    `it is ${rank} of ${rivals.size + 1} competing queues, and the lowest goes next`
  );
}

export function turnText({ spec, part }: JobRecord, { keys, keysBefore, rounds }: TurnPlace): string {
  const withoutKey = part !== undefined && part.step === undefined ? 'its array is' : 'the jobs without a key are';
  const subject = spec.limitKey === undefined ? withoutKey : `its key ${spec.limitKey} is`;
  const place = keysBefore === 0 ? 'next' : `number ${keysBefore + 1}`;
  const round = rounds === 0 ? '' : `, and this job starts in round ${rounds + 1}`;
  return `${keys} keys take turns in queue ${spec.queue}: ${subject} ${place}${round}`;
}
