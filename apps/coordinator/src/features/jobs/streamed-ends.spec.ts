import { setImmediate as nextTurn } from 'node:timers/promises';
import type { AppliedEntry, JobRecord } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import type { WireJobEndInput } from '@synod/wire';
import { JobChanges } from '../../kernel/state/job-changes.js';
import { aFinishedJob, aSpec } from '../../testing/basics.spec-support.js';
import { MAX_WAITS, StreamedEnds } from './streamed-ends.js';

const WAIT_MS = 500;
const FINISHED = aFinishedJob(1);
const RUNNING: JobRecord = { ...FINISHED, state: 'running' };

function withPayloadOf(bytes: number): JobRecord {
  return { ...FINISHED, spec: aSpec({ labels: { text: 'x'.repeat(bytes) } }) };
}

/** A stream whose submissions all name one job. */
class Scene {
  readonly clock = new VirtualClock();
  readonly jobChanges = new JobChanges(this.clock);
  isStreamFull = false;
  mayRead = true;
  readonly written: WireJobEndInput[] = [];
  readonly ends = new StreamedEnds({
    view: { job: () => this.job },
    jobChanges: this.jobChanges,
    timers: this.clock,
    findJob: () => (this.mayRead ? Promise.resolve(this.job) : Promise.reject(new Error('another queue'))),
    isStreamFull: () => this.isStreamFull,
    write: (ends) => this.written.push(...ends),
  });

  constructor(private job: JobRecord) {}

  add(count = 1): this {
    for (let index = 0; index < count; index += 1) this.ends.add(String(index), this.job.jobId, WAIT_MS);
    return this;
  }

  change(job: JobRecord): void {
    this.job = job;
    this.jobChanges.applied({ events: [{ jobId: job.jobId }] } as unknown as AppliedEntry);
  }

  /** Says for each end that was sent since the last call whether it has the job. */
  async sent(): Promise<boolean[]> {
    await nextTurn();
    await nextTurn();
    return this.written.splice(0).map(({ job }) => job !== undefined);
  }
}

it('a stream gets a job when it finishes, and not at an earlier change', async () => {
  const scene = new Scene(RUNNING).add();
  scene.change(RUNNING);
  expect(await scene.sent()).toEqual([]);
  scene.change(FINISHED);
  expect(await scene.sent()).toEqual([true]);
  expect(scene.jobChanges.count).toBe(0);
  await scene.ends.allSent();
});

it('a stream gets a job at once that had finished before', async () => {
  expect(await new Scene(FINISHED).add().sent()).toEqual([true]);
});

it('a finished job is sent behind an answer that is written in the next tick, and still in the same turn', async () => {
  await nextTurn();
  const scene = new Scene(FINISHED).add();
  const sentInTurn = nextTurn().then(() => scene.written.length);
  // The answer becomes ready later than the end, but in the same run of promise callbacks.
  for (let callback = 0; callback < 100; callback += 1) await Promise.resolve();
  const sentBeforeAnswer = await new Promise((resolve) => process.nextTick(() => resolve(scene.written.length)));
  expect([sentBeforeAnswer, await sentInTurn]).toEqual([0, 1]);
});

it('a wait ends without the job when its time is up', async () => {
  const scene = new Scene(RUNNING).add();
  scene.clock.advance(WAIT_MS);
  expect(await scene.sent()).toEqual([false]);
});

it.each<[string, JobRecord, Partial<Pick<Scene, 'isStreamFull' | 'mayRead'>>]>([
  ['the job is large', withPayloadOf(100_000), {}],
  ['the client does not read its stream', FINISHED, { isStreamFull: true }],
  ['the caller may not see the job', FINISHED, { mayRead: false }],
])('a wait ends without the job if %s', async (_reason, job, conditions) => {
  expect(await Object.assign(new Scene(job), conditions).add().sent()).toEqual([false]);
});

it('a message holds no more than a mebibyte of jobs', async () => {
  const sent = await new Scene(withPayloadOf(20_000)).add(100).sent();
  expect(sent).toHaveLength(100);
  expect(sent.lastIndexOf(true)).toBeGreaterThan(10);
  expect(sent.lastIndexOf(true)).toBeLessThan(53);
});

it('a stream waits for a limited number of jobs, and for none after its end', async () => {
  const scene = new Scene(RUNNING).add(MAX_WAITS + 1);
  expect(await scene.sent()).toEqual([false]);
  scene.ends.stop();
  expect(scene.jobChanges.count).toBe(0);
  await scene.ends.allSent();
});
