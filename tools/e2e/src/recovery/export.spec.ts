import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster, ROOT } from '../index.js';

const EXAMPLES = join(ROOT, 'examples');
const SCHEDULES = readdirSync(join(EXAMPLES, 'schedules')).map((name) => join(EXAMPLES, 'schedules', name));
const QUEUES = ['queues.yaml', 'placement.yaml', 'paused.yaml'].map((name) => join(EXAMPLES, name));

describe('an export of a cluster', () => {
  const clusters: LocalCluster[] = [];
  const start = async (): Promise<LocalCluster> => {
    const cluster = await LocalCluster.start({ coordinators: 1, agents: 0, runCli: runCliInProcess });
    clusters.push(cluster);
    return cluster;
  };
  afterEach(() => Promise.all(clusters.map((cluster) => cluster.stop())));

  it('makes another cluster the same, down to its own export', async () => {
    const [old, fresh] = await Promise.all([start(), start()]);
    const zone = ['--cron', '30 2 * * *', '--time-zone', 'Europe/Berlin', '--overlap', 'bufferOne', '--window', '1h'];
    for (const args of [
      ['submit', ...SCHEDULES, ...QUEUES],
      ['schedule', 'create', 'by-hand', ...zone, '--retries', '3', '--memory', '1500k', '--', 'tar', '-c', '/srv'],
      ['schedule', 'pause', 'by-hand', '--reason', 'disk is being replaced'],
      ['queue', 'set', 'by-hand', '--rate', '10/1s/20'],
      ['queue', 'set', 'shared', '--weight', '3', '--fair', '--rate-per-key', '10/1s/20', '--max-priority', '0'],
    ]) {
      expect(await old.cli(args)).toMatchObject({ status: 0 });
    }
    const file = old.dataOf('export.yaml');
    expect(await old.cli(['cluster', 'export', file])).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(
        /by-hand is paused, .*: disk is being replaced\n.*\d+ unfinished jobs are not/s,
      ) as string,
    });
    expect(await fresh.cli(['submit', file])).toMatchObject({ status: 0 });

    const [before, after] = await Promise.all([old, fresh].map((cluster) => cluster.cli(['cluster', 'export'])));
    expect(after?.stdout).toBe(before?.stdout);
    const [specs, copies] = await Promise.all([old, fresh].map(specsOf));
    expect(Object.keys(specs ?? {}).length).toBeGreaterThan(SCHEDULES.length);
    expect(copies).toEqual(specs);

    for (const format of ['yaml', 'json']) {
      const shown = old.dataOf(`shown.${format}`);
      writeFileSync(shown, (await old.cli(['schedule', 'list', '--output', format])).stdout);
      const { stderr } = await old.cli(['submit', shown]);
      const outcomes = stderr.trim().split('\n');
      expect(outcomes.length).toBeGreaterThan(SCHEDULES.length);
      expect(outcomes.filter((line) => !line.endsWith(' is unchanged'))).toEqual([]);
    }
  });
});

/** Reads a cluster's schedules and queues through the API, independently of the export format. */
async function specsOf({ client }: LocalCluster): Promise<Record<string, unknown>> {
  const specs: Record<string, unknown> = {};
  for await (const { scheduleId, spec, paused } of client.schedules.list()) specs[scheduleId] = { spec, paused };
  for (const { queue, settings, paused, revision } of await client.queues.list()) {
    if (revision > 0) specs[`queue ${queue}`] = { settings, paused };
  }
  return specs;
}
