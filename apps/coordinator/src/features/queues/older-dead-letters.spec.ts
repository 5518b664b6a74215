import type { JobRecord } from '@synod/jobs';
import { aFinishedJob } from '../../testing/basics.spec-support.js';
import { hasOlderDeadLetters } from './older-dead-letters.js';

const RETRIED = aFinishedJob(2, { state: 'failed' });
const OLDER = aFinishedJob(1, { state: 'failed' });

/** Searches a history with one record on each page. The job `RETRIED` is in the state again. */
function search(records: readonly JobRecord[], isOutOfTime = false): Promise<boolean> {
  const view = { job: (jobId: string) => (jobId === RETRIED.jobId ? RETRIED : undefined) };
  const list = (_filter: unknown, before: string | undefined) => {
    const next = records.find(({ jobId }) => before === undefined || jobId < before);
    return Promise.resolve({ records: next === undefined ? [] : [next], nextBeforeJobId: next?.jobId });
  };
  return hasOlderDeadLetters({ view, history: { list, missing: undefined } }, 'default', () => isOutOfTime);
}

describe('the search for dead letters in the history', () => {
  it('ignores the outdated record of a job that was retried', async () => {
    expect([await search([]), await search([RETRIED]), await search([RETRIED, OLDER])]).toEqual([false, false, true]);
  });

  it('ignores a job whose error was expected', async () => {
    const attempts = [{ end: { outcome: 'failed', expectedError: true } }] as unknown as JobRecord['attempts'];
    expect(await search([{ ...OLDER, attempts }])).toBe(false);
  });

  it('never says that there are none unless it has reached the end', async () => {
    expect(await search([RETRIED], true)).toBe(true);
    const history = { list: () => Promise.reject(new Error('damaged')), missing: undefined };
    expect(await hasOlderDeadLetters({ view: { job: () => undefined }, history }, 'default', () => false)).toBe(true);
  });
});
