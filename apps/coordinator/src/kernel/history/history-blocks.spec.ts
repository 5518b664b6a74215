import { decodeJobRecords, encodeJobRecords } from '@synod/contracts';
import { mintJobId } from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { toBlocks } from './history-blocks.js';

function finishedJobs(specs: readonly JobSpec[]): JobRecord[] {
  return specs.map((spec, index) => ({
    jobId: mintJobId(0, 1, index),
    spec,
    state: 'cancelled',
    revision: 2,
    submittedAtMs: 1,
    finishedAtMs: 2,
    cancelRequested: true,
    cancelReason: '',
    lostAttempts: 0,
    drainedAttempts: 0,
    principal: '',
    attempts: [],
  }));
}

const withPayload = (payload: string) => aSpec({ task: { kind: 'handler', handler: 'resize', payload } });

/** How released versions split jobs into blocks. Returns the number of jobs in each block. */
function releasedSplit(jobs: readonly JobRecord[]): number[] {
  if (jobs.length === 1 || (jobs.length <= 1_000 && encodeJobRecords(jobs).length <= 512 * 1024)) return [jobs.length];
  const half = Math.min(1_000, Math.ceil(jobs.length / 2));
  return [...releasedSplit(jobs.slice(0, half)), ...releasedSplit(jobs.slice(half))];
}

describe('toBlocks', () => {
  afterEach(() => jest.restoreAllMocks());

  it('never builds a text that is far larger than a block, although one different job ends all sharing', () => {
    const jobs = finishedJobs([...new Array<JobSpec>(999).fill(withPayload('A'.repeat(300_000))), withPayload('')]);
    const stringify = jest.spyOn(JSON, 'stringify');
    const blocks = toBlocks(1, jobs);
    const lengths = stringify.mock.results.map(({ value }) => (value as string).length);
    expect(Math.max(...lengths)).toBeLessThan(2 * 2 ** 20);
    const jobIds = blocks.flatMap(({ records }) => decodeJobRecords(records)).map(({ jobId }) => jobId);
    expect(jobIds).toEqual(jobs.map(({ jobId }) => jobId));
  });

  it.each([
    ['many small jobs', 2_500, (at: number) => withPayload(String(at))],
    ['jobs near the size of a block', 9, (at: number) => withPayload(String(at).padEnd(50_000 * (at % 7), 'A'))],
    ['jobs that share a large value', 1_000, (at: number) => ({ ...withPayload('A'.repeat(9_000)), priority: at })],
  ])('splits %s where released versions do, so that a transfer can resume at any member', (_, count, specOf) => {
    const jobs = finishedJobs(Array.from({ length: count }, (_none, at) => specOf(at)));
    expect(toBlocks(1, jobs).map((block) => block.jobs.length / 2)).toEqual(releasedSplit(jobs));
  });
});
