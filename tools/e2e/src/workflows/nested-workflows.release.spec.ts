import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasEnded, LocalCluster, until } from '../index.js';

const REGIONS = ['a', 'b', 'c', 'd', 'e'];
const TABLES = ['p', 'q', 'r', 's', 't'];
const PARTS = ['0', '1', '2', '3', '4', '5', '6', '7'];
const TABLES_OF_REGIONS = REGIONS.flatMap((region) => TABLES.map((table) => region + table));
const COPIES = TABLES_OF_REGIONS.flatMap((table) => PARTS.map((part) => `copy-${table}${part}`));
const TIDIES = TABLES_OF_REGIONS.map((table) => `tidy-${table}`);
const ALL_COMMANDS = [...COPIES, ...TIDIES, 'report'].sort();

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 1, capacity: 1 });
});

afterAll(async () => {
  await cluster.stop();
});

interface FanOutOptions {
  /** The commands that wait until they are resumed, by their position in the order in which they run. */
  readonly pauses?: readonly number[];
  readonly failing?: readonly string[];
  /** The default outlasts any election, so that no command is repeated on a slow machine. */
  readonly lostAfter?: string;
}

/** A fan-out of 5 by 5 by 8 commands. Each command records its name, and files make it fail or wait. */
class FanOut {
  jobId = '';
  private readonly directory = mkdtempSync(join(cluster.directory, 'fan-out-'));

  async submit({ pauses = [], failing = [], lostAfter = '10m' }: FanOutOptions): Promise<void> {
    for (const position of pauses) this.write(`pause-${position}`);
    for (const name of failing) this.write(`fail-${name}`);
    const script = this.write(
      'run.sh',
      `cd ${this.directory}; echo $1 >> ran; position=$(($(wc -l < ran))); echo $1
       while [ -e pause-$position ]; do echo $$ > pid-$position; sleep 0.1; done
       [ ! -e fail-$1 ]`,
    );
    const file = this.write(
      'fan-out.yaml',
      `jobs:
  regions:
    forEach: [${REGIONS.join()}]
    with: { region: item }
    params: { region: { type: string } }
    jobs:
      tables:
        forEach: [${TABLES.join()}]
        with: { region: params.region, table: item }
        params: { region: { type: string }, table: { type: string } }
        jobs:
          copy:
            forEach: [${PARTS.join()}]
            lostAfter: ${lostAfter}
            exec: sh ${script} copy-$SYNOD_PARAM_REGION$SYNOD_PARAM_TABLE$SYNOD_ITEM
          tidy:
            needs: [copy]
            always: true
            lostAfter: ${lostAfter}
            exec: sh ${script} tidy-$SYNOD_PARAM_REGION$SYNOD_PARAM_TABLE
  report:
    needs: [regions]
    exec: sh ${script} report
`,
    );
    this.jobId = (await succeeding('submit', file)).stdout.trim();
  }

  /** Waits until the command at `position` has paused, and returns its process id. */
  pausedAt(position: number): Promise<number> {
    return until(`command ${position}`, () => Number(this.read(`pid-${position}`)) || undefined);
  }

  resume(position: number): void {
    rmSync(join(this.directory, `pause-${position}`));
  }

  repair(name: string): void {
    rmSync(join(this.directory, `fail-${name}`));
  }

  /** The names of the commands, in the order in which they have run. */
  ran(): string[] {
    return this.read('ran').trim().split('\n');
  }

  async end(): Promise<string> {
    return (await cluster.client.wait(this.jobId)).state;
  }

  private read(name: string): string {
    return readFileSync(join(this.directory, name), 'utf8');
  }

  private write(name: string, text = ''): string {
    const path = join(this.directory, name);
    writeFileSync(path, text);
    return path;
  }
}

async function succeeding(...words: string[]) {
  const finished = await cluster.cli(words);
  if (finished.status !== 0) throw new Error(`synod ${words.join(' ')}: ${finished.stderr}`);
  return finished;
}

it('a nested fan-out runs each command once on a single slot, while the leader is killed twice', async () => {
  const run = new FanOut();
  const pauses = [60, 140];
  await run.submit({ pauses });
  for (const position of pauses) {
    await run.pausedAt(position);
    await cluster.allHealthy();
    const leader = await cluster.leader();
    run.resume(position);
    await cluster.process(leader).end('SIGKILL');
    await cluster.startCoordinator(leader);
  }
  expect(await run.end()).toBe('succeeded');
  expect(run.ran().sort()).toEqual(ALL_COMMANDS);

  const listed = [];
  for await (const { jobId } of cluster.client.list()) listed.push(jobId);
  expect(listed).toEqual([run.jobId]);
});

it('a cancelled nested fan-out ends after its inner always steps, and leaves nothing running', async () => {
  const run = new FanOut();
  await run.submit({ pauses: [4] });
  const pid = await run.pausedAt(4);
  await succeeding('job', 'cancel', run.jobId);
  expect(await run.end()).toBe('cancelled');
  expect(run.ran().slice(4).sort()).toEqual(TIDIES);
  expect(hasEnded(pid)).toBe(true);

  const unfinished = [];
  const states = ['waiting', 'ready', 'assigned', 'running'] as const;
  for await (const { jobId } of cluster.client.list({ states, childJobs: true })) unfinished.push(jobId);
  expect(unfinished).toEqual([]);
});

it('the retry of a nested fan-out runs only the failed inner step and what follows it, as its dry run says', async () => {
  const run = new FanOut();
  const retried = async (...words: string[]) => {
    const before = run.ran().length;
    await succeeding(...words);
    expect(await run.end()).toBe('succeeded');
    return run.ran().slice(before);
  };
  await run.submit({ failing: ['copy-cq5'] });
  expect(await run.end()).toBe('failed');
  run.repair('copy-cq5');
  const table = 'regions.2.tables.1';
  expect((await succeeding('workflow', 'retry', run.jobId, '--dry-run')).stderr).toContain(
    `unless they are skipped: ${table}.copy, ${table}.tidy, report\n`,
  );
  expect(await retried('workflow', 'retry', run.jobId)).toEqual(['copy-cq5', 'tidy-cq', 'report']);
  expect((await succeeding('job', 'logs', `${run.jobId}.${table}.copy.4`)).stdout).toBe('copy-cq4\n');

  expect(await retried('workflow', 'retry', run.jobId, '--from', 'regions.4.tables.0.tidy')).toEqual([
    'tidy-ep',
    'report',
  ]);
  expect(await retried('job', 'retry', `${run.jobId}.${table}.copy.0`)).toEqual(['copy-cq0', 'tidy-cq', 'report']);
});

// This test replaces the coordinators, so it comes last.
it("the command line names an inner step's item, and says why an item's value doesn't fit", async () => {
  const file = join(cluster.directory, 'misspelt-item.yaml');
  const each = {
    forEach: ['{"name": "eu"}', '{"nam": "us"}'],
    params: { region: {} },
    with: { region: 'item.name' },
    jobs: { load: { exec: 'true' } },
  };
  writeFileSync(file, JSON.stringify({ jobs: { each } }));
  const jobId = (await succeeding('submit', file)).stdout.trim();
  const cause = 'its item has no name';
  expect((await cluster.cli(['job', 'wait', jobId])).stderr).toContain(cause);
  expect((await succeeding('workflow', 'graph', jobId)).stdout).toContain(cause);
  expect((await succeeding('jobs', '--parent', `${jobId}.each.0`)).stdout).toContain('name=eu');
});

it('a nested fan-out finishes in a cluster that is restored from a backup of its middle', async () => {
  const run = new FanOut();
  // The release of a restored cluster waits for this long.
  await run.submit({ pauses: [100], lostAfter: '3s' });
  await run.pausedAt(100);
  const finishedBefore = run.ran().slice(0, 99);
  const backup = cluster.dataOf('backup');
  await succeeding('cluster', 'backup', backup);
  await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
  await cluster.startMember('c4', ['--restore', backup]);
  run.resume(100);
  await succeeding('cluster', 'release');
  expect(await run.end()).toBe('succeeded');
  expect([...new Set(run.ran())].sort()).toEqual(ALL_COMMANDS);
  const ranAfterwards = run.ran().slice(99);
  expect(ranAfterwards.filter((name) => finishedBefore.includes(name))).toEqual([]);
});
