import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

const OUTDATED = { schedule: 'orders', date: '2026-03-02', cause: 'ranAgain', message: 'orders ran again' };
const COMMANDS = [
  ['workflow', 'retry', 'j1'],
  ['job', 'retry', 'j1'],
  ['job', 'retry', 'j1.send'],
  ['job', 'signal', 'j1.send'],
];

async function createRun(outdated?: typeof OUTDATED): Promise<void> {
  await cli.run('submit', '--', 'true');
  const { jobs } = cli.cluster;
  const job = { ...jobs.get('j1'), state: 'JOB_STATE_RUNNING', scheduleId: 'report', date: '2026-03-02' } as const;
  jobs.set('j1', { ...job, ...(outdated && { outdated }) });
  jobs.set('j1.send', { ...job, jobId: 'j1.send', parent: 'j1' });
  cli.freshIo();
}

it.each(COMMANDS)('%s %s %s warns that an outdated run goes on, and gives its repair', async (...command) => {
  await createRun(OUTDATED);
  await expect(cli.run(...command)).resolves.toBe(0);
  expect(cli.io.stderr.text).toContain('run j1 goes on with outdated data: orders ran again');
  expect(cli.io.stderr.text).toContain('backfill orders --from 2026-03-02 --through 2026-03-02 --missing --downstream');
});

it.each(COMMANDS)('%s %s %s gives no warning for a run that is up to date', async (...command) => {
  await createRun();
  await expect(cli.run(...command)).resolves.toBe(0);
  expect(cli.io.stderr.text).not.toContain('outdated');
});
