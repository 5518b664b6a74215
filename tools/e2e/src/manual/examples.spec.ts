import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { LocalCluster } from '../harness/cluster.js';
import { Examples } from '../harness/examples.js';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { ROOT } from '../harness/processes.js';
import { until } from '../harness/until.js';

/** Runs each example on a real cluster and checks its behaviour, not only that it is accepted. */
describe('job files (1 coordinator, 2 agents)', () => {
  let cluster: LocalCluster;
  let examples: Examples;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 2, capacity: 8, runCli: runCliInProcess });
    examples = new Examples(cluster);
  });

  afterAll(async () => {
    await cluster.stop();
  });

  const submit = (name: string) => examples.submit(name);
  const lines = (name: string) => examples.lines(name);
  const show = (jobId: string | undefined) => examples.show(jobId);
  const ended = (jobIds: readonly (string | undefined)[]) => examples.ended(jobIds);

  it('are all covered by an end-to-end test', () => {
    const folder = join(__dirname, '..');
    const specs = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.spec.ts'),
    );
    const text = specs.map((name) => readFileSync(join(folder, name), 'utf8')).join('\n');
    const files = readdirSync(join(ROOT, 'examples')).filter((name) => /\.(ya?ml|json|crontab)$/.test(name));
    expect(files.filter((name) => !text.includes(`it('${name}: `))).toEqual([]);
  });

  it('priorities.yaml: one after the other, the highest priority first', async () => {
    const jobIds = await submit('priorities.yaml');
    const explained = await cluster.cli(['job', 'explain', jobIds[0] ?? '', '--output', 'json']);
    expect(JSON.parse(explained.stdout)).toMatchObject({
      state: 'ready',
      jobsBefore: 1,
      hindrances: [{ code: 'queuePaused', remedy: 'synod queue resume priorities' }],
    });
    await cluster.cli(['queue', 'resume', 'priorities']);
    expect(await ended(jobIds)).toEqual(['succeeded', 'succeeded', 'succeeded']);
    expect(lines('priorities')).toEqual(['first', 'second', 'third']);
  });

  it('delays.yaml: a job runs after its delay and not before; one that nobody starts in time expires', async () => {
    const [delayed, at, expired] = await submit('delays.yaml');
    expect(await ended([delayed, at, expired])).toEqual(['succeeded', 'succeeded', 'expired']);
    const waitedMs = Number(lines('delayed')[0]) - (await show(delayed)).submittedAtMs;
    expect(waitedMs).toBeGreaterThanOrEqual(1_990);
    expect(lines('at')).toEqual(['ran']);
    expect(lines('expired')).toEqual([]);
  });

  it('retries.yaml: tries go on until one succeeds, or fails for good and is followed by another job', async () => {
    const [retried, hopeless] = await submit('retries.yaml');
    expect(await ended([retried, hopeless])).toEqual(['succeeded', 'failed']);
    expect((await show(retried)).attempts.map(({ exitCode }) => exitCode)).toEqual([1, 1, 0]);
    expect(lines('hopeless')).toEqual(['x']);
    await until('the follower ran', async () => (lines('failed-job')[0] === hopeless ? true : undefined));
    const list = await cluster.cli(['queue', 'dead-letters', 'default', '--output', 'json']);
    expect((JSON.parse(list.stdout) as Job[]).map(({ jobId }) => jobId)).toContain(hopeless);
    expect(await cluster.cli(['job', 'retry', hopeless ?? ''])).toMatchObject({ status: 0 });
    expect(await ended([hopeless])).toEqual(['failed']);
    expect((await show(hopeless)).attempts).toHaveLength(2);
    await cluster.cli(['queue', 'redrive', 'default']);
    await until('it was driven again', async () => (lines('hopeless').length === 3 ? true : undefined));
  });

  it('queues.yaml: never more at a time than the queue allows, never faster, and by key', async () => {
    // The test must see two jobs of the queue `narrow` run at once. So the first job waits until the second has
    // started.
    const begin = 'echo + >> "$OUT/narrow";';
    const waitForSecond = 'until [ $(grep -c + "$OUT/narrow") -ge 2 ]; do sleep 0.05; done;';
    const jobIds = await examples.submit('queues.yaml', (text) => text.replace(begin, `${begin} ${waitForSecond}`));
    expect(new Set(await ended(jobIds))).toEqual(new Set(['succeeded']));
    expect(mostAtOnce(lines('narrow'))).toBe(2);
    expect(mostAtOnce(lines('a'))).toBe(1);
    expect(lines('b')).toEqual(['ran']);
    expect(lines('slow')).toHaveLength(5);
    const jobs = await Promise.all(jobIds.map(show));
    const assignedAtMs = jobs
      .filter(({ spec }) => spec.queue === 'slow')
      .map(({ attempts }) => attempts[0]?.assignedAtMs ?? 0);
    // The rate limit allows a burst of two, then one job per half second. So the fifth is assigned at least 1.5 s after
    // the first.
    expect(Math.max(...assignedAtMs) - Math.min(...assignedAtMs)).toBeGreaterThan(1_200);
  });

  it('paused.yaml: starts when the queue is resumed', async () => {
    const jobIds = await submit('paused.yaml');
    expect(await show(jobIds[0])).toMatchObject({ state: 'ready' });
    expect(await cluster.cli(['queue', 'resume', 'later'])).toMatchObject({ status: 0 });
    expect(await ended(jobIds)).toEqual(['succeeded']);
    expect(lines('later')).toEqual(['ran']);
  });

  it('many.json: all of its jobs', async () => {
    expect(await ended(await submit('many.json'))).toEqual(['succeeded', 'succeeded']);
    expect([lines('one'), lines('two')]).toEqual([['1'], ['2']]);
  });
});

function mostAtOnce(marks: readonly string[]): number {
  let now = 0;
  let most = 0;
  for (const mark of marks) {
    now += mark === '+' ? 1 : -1;
    most = Math.max(most, now);
  }
  return most;
}
