import { EMPTY_JOURNAL } from '@synod/jobs';
import { GOLDEN_RECORD } from '../formats/golden/golden.spec-support.js';
import { jobToWire, summaryOf } from './job-records.js';

it('the summary of a job with durable steps has the times of the whole run, even if it is summarized again', () => {
  const step = { name: 'a', kind: 'step', state: 'succeeded', attempt: 1, startedAtMs: 2_000, value: '' } as const;
  const journal = { ...EMPTY_JOURNAL, entries: [step] };
  const job = { ...GOLDEN_RECORD.record, retriedAtMs: 1_500, finishedAtMs: 30_000, journal };
  expect(jobToWire(summaryOf(summaryOf(job)))).toMatchObject({ startedAtMs: 2_000, durationMs: 28_000 });
});
