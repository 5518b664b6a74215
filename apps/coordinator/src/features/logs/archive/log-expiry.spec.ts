import type { JobRecord, JobsView } from '@synod/jobs';
import type { ArchiveSettings } from './archive-options.js';
import { ArchiveBench, DAY_MS, outputOf } from './archive.spec-support.js';
import { LogExpiry } from './log-expiry.js';

describe('the expiry of archived logs', () => {
  let bench: ArchiveBench;
  let isUpToDate: boolean;
  let view: { retentions: JobsView['retentions']; keptRuns: JobsView['keptRuns'] };
  let expiry: LogExpiry;

  async function archiveWith(settings: Partial<ArchiveSettings> = {}): Promise<void> {
    bench = new ArchiveBench(settings);
    isUpToDate = true;
    const includes: JobsView['keptRuns']['includes'] = (run) => run !== undefined && bench.keptRuns.has(run.runId);
    view = { retentions: new Map(), keptRuns: { includes } as JobsView['keptRuns'] };
    const { archive, jobs, component, clock } = bench;
    expiry = new LogExpiry({
      archive,
      view,
      findJob: (jobId) => Promise.resolve(jobs.get(jobId)),
      findOwnJob: (jobId) => jobs.get(jobId),
      catchUp: () => Promise.resolve(isUpToDate),
      component,
      clock,
      timers: clock,
    });
    await bench.keep('plain', 10, 'web');
    await bench.keep('run', 10, 'cron', 'monthly');
  }

  async function leftAfter(days: number): Promise<string[]> {
    bench.clock.advance(days * DAY_MS);
    await expiry.sweep();
    return bench.jobIds;
  }

  afterEach(() => bench.close());

  it('a kept run outlasts the default age limit, for as long as its schedule keeps it', async () => {
    await archiveWith();
    expect(await leftAfter(6)).toEqual(['plain', 'run']);
    expect(await leftAfter(360)).toEqual(['run']);
    bench.keptRuns.clear();
    expect(await leftAfter(0)).toEqual([]);
  });

  it('a log goes if its output was cleared while this member was away', async () => {
    await archiveWith();
    bench.clearOutput('run');
    expiry.mayHaveCleared = true;
    expect(await leftAfter(0)).toEqual(['plain']);
  });

  it('a kept run goes when its record is gone', async () => {
    await archiveWith();
    bench.jobs.clear();
    expect(await leftAfter(8)).toEqual([]);
  });

  it('an age limit that the operator has set applies to kept runs, and to queues that keep jobs longer', async () => {
    await archiveWith({ keptForMs: 30 * DAY_MS, isAgeExplicit: true });
    view.retentions = new Map([['web', { keepSucceededMs: 90 * DAY_MS }]]);
    expect(await leftAfter(29)).toEqual(['plain', 'run']);
    expect(await leftAfter(2)).toEqual([]);
  });

  it('a queue’s retention ends a kept run early, and outlasts the default age limit', async () => {
    await archiveWith();
    view.retentions = new Map([
      ['web', { keepSucceededMs: 30 * DAY_MS }],
      ['cron', { keepSucceededMs: DAY_MS }],
    ]);
    expect(await leftAfter(0.5)).toEqual(['plain', 'run']);
    expect(await leftAfter(20)).toEqual(['plain']);
    expect(await leftAfter(10)).toEqual([]);
  });

  it('only a job that polls loses the logs of attempts that its record no longer lists', async () => {
    await archiveWith();
    const run = bench.jobs.get('run') as JobRecord;
    bench.jobs.set('run', { ...run, spec: { ...run.spec, poll: { everyMs: 1, timeoutMs: 1, notYet: [] } } });
    for (const jobId of ['plain', 'run']) {
      for (const attempt of [2, 17]) await bench.copy(jobId, outputOf(10), true, attempt);
    }
    await expiry.sweep();
    const attemptsOf = (jobId: string) => bench.archive.index.ofJob(jobId).map(({ attempt }) => attempt);
    expect(attemptsOf('plain')).toEqual([1, 2, 17]);
    expect(attemptsOf('run')).toEqual([2, 17]);
  });

  it('nothing expires while the member’s state is behind', async () => {
    await archiveWith();
    isUpToDate = false;
    bench.keptRuns.clear();
    expect(await leftAfter(8)).toEqual(['plain', 'run']);
  });
});
