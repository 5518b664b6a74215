import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();
const OUTDATED = { schedule: 'orders', date: '2026-03-02', cause: 'ranAgain', message: 'orders ran again' };
const REPAIR = 'synod schedule backfill orders --from 2026-03-02 --through 2026-03-02 --missing --downstream';

describe('synod schedule days', () => {
  it('prints a line for each day, and says how to look at the first day that needs attention', async () => {
    cli.cluster.days = [
      { date: '2026-03-01', states: 'ssss', counts: { s: 4 } },
      { date: '2026-03-02', states: 'sfs-', counts: { f: 1, s: 2, '-': 1 } },
    ];
    await expect(cli.run('schedule', 'days', 'revenue')).resolves.toBe(0);
    expect(cli.io.stdout.text).toMatch(/^2026-03-02 Mon +sfs- +2 succeeded, 1 failed, 1 not expected$/m);
    expect(cli.io.stderr.text).toContain('synod schedule days revenue --from 2026-03-02 --through 2026-03-02');
  });

  it('lists the times of a single day with their runs, and the repair of an outdated run', async () => {
    const times = [{ nominalMs: Date.UTC(2026, 2, 2, 2), state: 'o', jobId: 'j7', outdated: OUTDATED }];
    cli.cluster.days = [{ date: '2026-03-02', states: 'o', counts: { o: 1 }, times }];
    await cli.run('schedule', 'days', 'revenue', '--from', '2026-03-02', '--through', '2026-03-02');
    expect(cli.io.stdout.text).toMatch(/^2026-03-02 03:00:00 GMT\+01:00 +outdated +j7 +orders ran again$/m);
    expect(cli.io.stderr.text).toContain(REPAIR);
  });

  it("shows the runs with other parameters apart from the day's state", async () => {
    const uncountedRuns = [{ jobId: 'j8', nominalMs: Date.UTC(2026, 2, 2, 2), state: 's', reason: 'region=us' }];
    const day = { date: '2026-03-02', states: 'm', counts: { m: 1 }, otherValueCounts: { s: 1 } };
    cli.cluster.days = [{ ...day, uncountedRuns }];
    await cli.run('schedule', 'days', 'revenue');
    expect(cli.io.stdout.text).toMatch(/OTHER PARAMETERS, NOT COUNTED\n2026-03-02 Mon +missing +1 succeeded$/m);
    expect(cli.io.stdout.text).toMatch(/succeeded +j8 +region=us$/m);
  });
});

describe('an outdated run', () => {
  beforeEach(() => {
    const run = { jobId: 'j1', spec: { exec: { command: 'true' } }, scheduleId: 'revenue', date: '2026-03-02' };
    cli.cluster.jobs.set('j1', { ...run, state: 'JOB_STATE_SUCCEEDED', outdated: OUTDATED });
  });

  it('is marked in the list of all jobs', async () => {
    await cli.run('jobs');
    expect(cli.io.stdout.text).toContain('succeeded, outdated');
  });

  it('is listed with its cause and its repair by jobs --outdated', async () => {
    await cli.run('jobs', '--outdated');
    expect(cli.cluster.listed).toMatchObject([{ outdated: true }]);
    expect(cli.io.stdout.text).toMatch(/revenue +2026-03-02 +orders ran again$/m);
    expect(cli.io.stderr.text).toContain(REPAIR);
  });

  it('has its cause and its repair in job show', async () => {
    await cli.run('job', 'show', 'j1');
    expect(cli.io.stdout.text).toContain(`outdated:   orders ran again\nrepair:     ${REPAIR}\n`);
  });

  it('needs no repair once a later run has replaced it', async () => {
    cli.cluster.jobs.set('j1', { ...cli.cluster.jobs.get('j1'), outdated: { ...OUTDATED, replaced: true } });
    await cli.run('job', 'show', 'j1');
    expect(cli.io.stdout.text).toContain('a later run has replaced this one');
    expect(cli.io.stdout.text).not.toContain('backfill');
  });
});
