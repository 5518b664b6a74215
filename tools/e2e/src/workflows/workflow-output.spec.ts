import { LocalCluster, Receivers } from '../index.js';

const STEPS = `
      load: {needs: convert, exec: 'echo "disk is full" >&2; exit 3'}
      convert: {needs: extract, forEach: [a, b], exec: 'echo "converted $SYNOD_ITEM"'}
      extract: {exec: echo extracted}`;
const STDOUT = '[extract] extracted\n[convert.0] converted a\n[convert.1] converted b\n';
const STDERR = '[load] disk is full\n';

describe('the output of a scheduled workflow that fails (1 coordinator, 1 agent)', () => {
  let cluster: LocalCluster;
  let receivers: Receivers;
  let jobId: string;

  beforeAll(async () => {
    receivers = await Receivers.start();
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1, coordinatorArgs: ['--smtp', receivers.smtp] });
    const stdin = `
notifications: {ops: {to: [${receivers.url}/hook, slack:${receivers.url}/slack, mailto:ops@example.org]}}
schedules:
  etl:
    cron: '@yearly'
    jobs:${STEPS}`;
    await cluster.cli(['submit', '-f', '-'], { stdin });
    jobId = (await cluster.cli(['schedule', 'trigger', 'etl'])).stdout.trim();
    await cluster.client.wait(jobId);
  });
  afterAll(async () => {
    await cluster.stop();
    await receivers.stop();
  });

  const http = async (path: string) => (await fetch(`${cluster.httpOf('c1')}/v1/jobs/${jobId}${path}`)).text();

  it('is printed by job logs, schedule logs and job lines', async () => {
    expect(await cluster.cli(['job', 'logs', jobId, '--follow'])).toMatchObject({ stdout: STDOUT, stderr: STDERR });
    expect(await cluster.cli(['schedule', 'logs', 'etl'])).toMatchObject({ stdout: STDOUT });
    expect(await cluster.cli(['job', 'lines', jobId])).toMatchObject({ stdout: STDOUT + STDERR });
    expect(await cluster.cli(['job', 'logs', `${jobId}.extract`])).toMatchObject({ stdout: 'extracted\n' });
  });

  it('is served over HTTP', async () => {
    expect(await http('/logs')).toBe(STDOUT + STDERR);
    expect(await http('/logs?tail=1')).toBe(STDERR);
    expect(await http('.convert/logs')).toBe('[0] converted a\n[1] converted b\n');
    expect(JSON.parse(await http('/lines?search=disk'))).toMatchObject({ lines: [{ part: 'load', stream: 'stderr' }] });
  });

  it.each(['wait', 'show'])('is quoted by job %s', async (command) => {
    const { stdout, stderr } = await cluster.cli(['job', command, jobId]);
    expect(stdout + stderr).toContain(`${jobId}.load`);
    expect(stdout + stderr).toContain('disk is full');
  });

  it.each(['/hook', '/slack', 'ops@example.org'])('is quoted in the notification to %s', async (to) => {
    const { host } = await cluster.client.worker('w1');
    const { body } = await receivers.first(to, 'Schedule etl failed');
    for (const fact of ['Step: load', 'Exit status: 3', 'disk is full', host]) expect(body).toContain(fact);
  });
});
