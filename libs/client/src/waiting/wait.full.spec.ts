import { STEPPED_TIME } from '@synod/testkit';
import type { WireWatchEventsResponseInput } from '@synod/wire';
import { SynodClient } from '../client.js';
import { FakeCoordinator, wireJob, type FakeBehaviour, type Writer } from '../fake-coordinator.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);

/** A fake coordinator whose jobs finish when the test decides, and that records which jobs are fetched. */
class Jobs {
  private readonly ended = new Set<string>();
  /** The number of job ids that each event stream requested. */
  readonly watched: number[] = [];
  private readonly streams = new Set<Writer<WireWatchEventsResponseInput>>();
  private onAsked: (jobId: string) => void = () => undefined;

  readonly getJob = (jobId: string) => {
    this.onAsked(jobId);
    return wireJob(jobId, this.ended.has(jobId) ? 'JOB_STATE_SUCCEEDED' : 'JOB_STATE_RUNNING');
  };

  readonly watch: NonNullable<FakeBehaviour['watch']> = ({ jobIds }, stream) => {
    this.watched.push(jobIds.length);
    this.streams.add(stream);
    const missed = [...this.ended].map((jobId) => ({ cursor: 'c', type: 'jobFinished', jobId }));
    stream.write({ events: [], cursor: 'c' });
    if (missed.length > 0) stream.write({ events: missed, cursor: 'c' });
  };

  end(jobIds: readonly string[]): void {
    for (const jobId of jobIds) this.ended.add(jobId);
    const events = jobIds.map((jobId) => ({ cursor: 'c', type: 'jobFinished', jobId }));
    for (const stream of this.streams) stream.write({ events, cursor: 'c' });
  }

  /** Resolves when every job in `jobIds` has been fetched. */
  asked(jobIds: readonly string[]): Promise<void> {
    const missing = new Set(jobIds);
    return new Promise((resolve) => {
      this.onAsked = (jobId) => {
        if (missing.delete(jobId) && missing.size === 0) resolve();
      };
    });
  }
}

const codeOf = (error: { code: unknown }) => error.code;

describe('waits of one client', () => {
  let jobs: Jobs;
  let fake: FakeCoordinator;
  let client: SynodClient;

  beforeEach(async () => {
    jobs = new Jobs();
    fake = await new FakeCoordinator('c1', jobs).start();
    client = new SynodClient({ addresses: [fake.address] });
  });

  afterEach(async () => {
    client.close();
    await fake.kill();
  });

  it('1,100 at once share one stream of events, and all resolve when their jobs finish', async () => {
    const ids = Array.from({ length: 1_100 }, (_, number) => `j${number}`);
    const asked = jobs.asked(ids);
    const waits = Promise.all(ids.map((jobId) => client.wait(jobId)));
    await asked;
    jobs.end(ids);
    expect((await waits).map(({ jobId, state }) => `${jobId} ${state}`)).toEqual(ids.map((id) => `${id} succeeded`));
    // A stream can't be filtered by this many job ids, so the client sent no ids and watches all jobs.
    expect(jobs.watched[0]).toBe(0);
  });

  it('a job that is awaited alongside others is watched too', async () => {
    const first = client.wait('j1');
    await jobs.asked(['j1']);
    const second = client.wait('j2');
    await jobs.asked(['j2']);
    jobs.end(['j2']);
    await expect(second).resolves.toMatchObject({ jobId: 'j2' });
    jobs.end(['j1']);
    await expect(first).resolves.toMatchObject({ jobId: 'j1' });
  });

  it('streams are not opened and cancelled for every short wait', async () => {
    const startedAtMs = performance.now();
    for (let number = 0; number < 100; number += 1) {
      const given = new AbortController();
      const wait = client.wait(`j${number}`, { signal: given.signal }).catch(codeOf);
      await jobs.asked([`j${number}`]);
      setImmediate(() => given.abort());
      await expect(wait).resolves.toBe('cancelled');
    }
    expect(jobs.watched.length).toBeLessThanOrEqual(1 + (performance.now() - startedAtMs) / 250);
  });

  it('a pending wait rejects when the client is closed', async () => {
    const wait = client.wait('j1').catch(codeOf);
    await jobs.asked(['j1']);
    client.close();
    await expect(wait).resolves.toBe('closed');
  });
});
