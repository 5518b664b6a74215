import type { KeyDrops, KeyKind } from '@synod/jobs';
import type { BacklogWarning } from './backlog-warnings.js';

/** The most queues that one warning names. */
const MAX_NAMED_QUEUES = 5;

const TEXTS: Readonly<Record<KeyKind, { readonly keys: string; readonly advice: string }>> = {
  user: {
    keys: 'idempotency keys',
    advice:
      'a repeated submission may create a second job, so give the keys a shorter lifetime, or make room for more ' +
      'with synod cluster backlog --budget SIZE and enough memory',
  },
  generated: {
    keys: 'idempotency keys that client libraries generated',
    advice: 'a submission that a library retries may create a second job, so submit many jobs in one call',
  },
  webhook: {
    keys: 'ids of webhook deliveries',
    advice: 'a delivery that is sent again may start a second job, so have the sender deliver fewer events',
  },
};

/** Returns a warning for each kind of key of which a queue has lost some that may still be needed. */
export function keyWarnings(drops: readonly KeyDrops[], nowMs: number): BacklogWarning[] {
  const recent = drops.filter((it) => isWarnedOf(it, nowMs)).sort((left, right) => right.count - left.count);
  const kinds = Object.keys(TEXTS) as KeyKind[];
  return kinds.flatMap((kind) => {
    const queues = recent.filter((it) => it.kind === kind).map(({ queue }) => queue);
    return queues.length === 0 ? [] : keyWarning(kind, queues);
  });
}

export function isWarnedOf({ warnsUntilMs }: KeyDrops, nowMs: number): boolean {
  return nowMs < warnsUntilMs;
}

export function keyWarning(kind: KeyKind, queues: readonly string[]): BacklogWarning {
  const { keys, advice } = TEXTS[kind];
  const named = queues.slice(0, MAX_NAMED_QUEUES).join(', ');
  const more = queues.length > MAX_NAMED_QUEUES ? ` and ${queues.length - MAX_NAMED_QUEUES} more` : '';
  const subject = queues.length === 1 ? `the queue ${named} has` : `the queues ${named}${more} have`;
  return { problem: `${subject} lost ${keys} early, for lack of room`, advice };
}
