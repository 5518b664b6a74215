import type { JobRecord, JobsView, TurnPlace } from '@synod/jobs';
import { queueShares } from '../order/shares.js';

const MAX_LISTED_QUEUES = 3;

/** Compares the share of `queue` with the shares of the queues that compete with it, lowest for their weight first. */
export function shareText(view: JobsView, queue: string, rivals: ReadonlySet<string>): string {
  const shares = [...queueShares(view)].sort(
    ([, left], [, right]) => left.share / left.weight - right.share / right.weight,
  );
  const own = shares.filter(([name]) => name === queue);
  const others = shares.filter(([name]) => rivals.has(name)).slice(0, MAX_LISTED_QUEUES);
  const listed = [...own, ...others].map(
    ([name, { share, weight }]) => `${name} has ${Math.round(100 * share)}% with weight ${weight}`,
  );
  const more = rivals.size > others.length ? `, and ${rivals.size - others.length} more compete` : '';
  return `the queue with the lowest share for its weight goes next: ${listed.join(', ')}${more}`;
}

export function turnText({ spec, part }: JobRecord, { keys, keysBefore, rounds }: TurnPlace): string {
  const withoutKey = part !== undefined && part.step === undefined ? 'its array is' : 'the jobs without a key are';
  const subject = spec.limitKey === undefined ? withoutKey : `its key ${spec.limitKey} is`;
  const place = keysBefore === 0 ? 'next' : `number ${keysBefore + 1}`;
  const round = rounds === 0 ? '' : `, and this job starts in round ${rounds + 1}`;
  return `${keys} keys take turns in queue ${spec.queue}: ${subject} ${place}${round}`;
}
