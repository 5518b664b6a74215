import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Receivers } from '../harness/receivers.js';
import { until, untilPasses } from '../harness/until.js';
import { LocalCluster } from '../index.js';

const DAY_MS = 86_400_000;
const PRELOAD = join(__dirname, '..', 'harness', 'wrong-clock.cjs');

describe('a cluster whose clocks are a year ahead', () => {
  let receivers: Receivers;
  let cluster: LocalCluster;

  beforeAll(async () => {
    receivers = await Receivers.start();
    cluster = await LocalCluster.start({
      coordinators: 3,
      agents: 0,
      coordinatorWrapper: (_id, directory) => [
        'env',
        `NODE_OPTIONS=--require ${PRELOAD}`,
        `SYNOD_TEST_CLOCK=${join(directory, 'clock')}`,
      ],
    });
  });

  afterAll(async () => {
    await cluster.stop();
    await receivers.stop();
  });

  const setClocks = (errorMs: number) => writeFileSync(join(cluster.directory, 'clock'), String(errorMs));

  const statusSays = (text: string) =>
    untilPasses(`the status "${text}"`, async () => expect((await cluster.status()).verdict).toContain(text));

  const alertSays = (text: string) => receivers.first('/hook', text);

  async function stateOfJobForTomorrow(): Promise<string> {
    const { jobId } = await cluster.client.submit({ exec: { command: 'true' }, runAtMs: Date.now() + DAY_MS });
    return (await cluster.client.get(jobId)).state;
  }

  async function firesAgain(): Promise<void> {
    const decidedThroughMs = async () => (await cluster.client.schedules.get('tick')).decidedThroughMs;
    const sinceMs = Date.now();
    await until('a run', async () => (await decidedThroughMs()) > sinceMs || undefined);
    expect(await decidedThroughMs()).toBeLessThan(sinceMs + DAY_MS);
  }

  it('says so, keeps its time until it is told to follow, and can be set back', async () => {
    const { client } = cluster;
    await client.notifications.set('ops', { to: [`${receivers.url}/hook`], on: ['cluster'] });
    await client.schedules.set('tick', {
      cron: '* * * * * *',
      overlap: 'allowAll',
      job: { exec: { command: 'true' } },
    });

    setClocks(365 * DAY_MS);
    await statusSays('cluster time is 365 days behind');
    await alertSays('cluster time is 365 days behind');
    await firesAgain();
    expect(await stateOfJobForTomorrow()).toBe('waiting');

    const leader = await cluster.leader();
    const follower = cluster.coordinatorIds().find((id) => id !== leader) ?? '';
    const response = await fetch(`${cluster.httpOf(follower)}/v1/cluster:resetTime`, { method: 'POST' });
    expect(response.status).toBe(200);
    expect(await stateOfJobForTomorrow()).toBe('ready');
    await alertSays('Over: Cluster time agrees');

    setClocks(0);
    await statusSays('cluster time is 365 days ahead');
    await alertSays('cluster time is 365 days ahead');
    expect((await cluster.cli(['cluster', 'reset-time'])).stdout).toContain('schedules that go on from now: 1');
    await firesAgain();
    expect(await stateOfJobForTomorrow()).toBe('waiting');
    expect((await cluster.status()).verdict).not.toContain('cluster time');
    expect((await cluster.cli(['audit'])).stdout.match(/reset cluster time/g)).toHaveLength(2);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });
});
