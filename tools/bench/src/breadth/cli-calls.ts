import assert from 'node:assert/strict';
import { defineHandler } from '@synod/client';
import type { LocalCluster } from '@synod/e2e';
import type { Figures } from '../comparison.js';
import { inChunks } from '../in-chunks.js';
import { reapedCpuSeconds } from '../process-costs.js';
import { range } from '../range.js';
import { CpuMeter } from './cpu-meter.js';

const LISTED_JOBS = 10_000;
const SCHEDULES = 1_000;
const QUEUE = 'listed';

/** Measures the command line in the folder `apps`. Each figure includes the start of the program. */
export async function measureCliCalls(cluster: LocalCluster, apps: string, serverPid: number): Promise<Figures> {
  const meter = new CpuMeter([serverPid], () => reapedCpuSeconds(process.pid));

  /** Returns the CPU time of a command, whose output must have `count` matches of `pattern`. */
  async function measure(args: readonly string[], pattern: RegExp, count: number, stdin = ''): Promise<number> {
    const { cpuMs } = await meter.measure(async () => {
      const { status, stdout, stderr } = await cluster.cli(args, { apps, stdin });
      assert.equal(status, 0, stderr);
      assert.equal(stdout.match(pattern)?.length, count);
    });
    return cpuMs;
  }

  const handler = defineHandler<number, void>('unserved', { queue: QUEUE });
  await inChunks(LISTED_JOBS, { size: 500, atOnce: 2 }, (count) =>
    cluster.client.submitMany(range(count).map((index) => handler.job(index))),
  );
  const list = ['jobs', '--queue', QUEUE, '-n', String(LISTED_JOBS)];
  return {
    'synod jobs -n 10000, as JSON': await measure([...list, '-o', 'json'], /"unserved"/g, LISTED_JOBS),
    'synod jobs -n 10000, as a table': await measure(list, /unserved/g, LISTED_JOBS),
    'synod apply of 1,000 schedules': await measure(['apply', '-'], /yearly-\d+/g, SCHEDULES, scheduleFile()),
  };
}

function scheduleFile(): string {
  const schedules = range(SCHEDULES).map((index) => [
    `yearly-${index}`,
    { cron: `${index % 60} 3 1 1 *`, job: { exec: `echo ${index}` } },
  ]);
  return JSON.stringify({ schedules: Object.fromEntries(schedules) as object });
}
