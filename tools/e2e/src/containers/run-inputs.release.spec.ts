import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { SynodWorker } from '@synod/client';
import type { FiringDecision, HandlerContext, Job } from '@synod/client';
import { ENGINE, engineMissing, startEngine } from '../harness/engines.js';
import { BUSYBOX_IMAGE, type TestEngine } from '../harness/test-engine.js';
import type { Finished } from '../harness/processes.js';
import { LocalCluster, until } from '../index.js';

// Crosses every way to start a run with everything that a run carries. Each row has its own schedule of a command or a
// workflow. Every job reports what it has received: a command in its output, a handler and a request in their results.

const SHAPES = ['command', 'workflow'] as const;
type Shape = (typeof SHAPES)[number];

/** A job that was started, and what its run is for. */
interface Run {
  readonly jobId: string;
  readonly nominalMs: number;
  readonly date: string;
  readonly region: string;
  readonly body: string;
}

interface Way {
  readonly way: string;
  /** The keys of the schedule. The default is a webhook without a timing. */
  readonly rules?: object;
  /** Further keys of the job. */
  readonly job?: object;
  /** Set if the command's first attempt fails. Its value is the command's `retries`. */
  readonly retries?: number;
  readonly shapes?: readonly Shape[];
  /** Set if the run is chosen while no agent is there, so that the schedule's other runs never start. */
  readonly isByTimer?: true;
  readonly start: (scheduleId: string) => Promise<Run>;
}

const KEY = 'a-key-that-the-user-chose';
const WEBHOOK = { webhook: { verify: 'token', key: KEY } };
const HOURLY = { cron: '0 * * * *', timeZone: 'Asia/Tokyo', paused: true };
const EACH_SECOND = { every: '1s', catchUp: 'all', overlap: 'allowAll' };
const PARAMS = { region: { default: 'eu' } };
const SHARED = {
  image: BUSYBOX_IMAGE,
  files: ['data.txt'],
  env: { TEAM: 'billing', MARKED: 'marked-value' },
  secretEnv: ['MARKED'],
  secrets: { FILED: 'db-password' },
};
/** Secrets are printed in upper case, because the agent masks their values in the output. */
const REPORT = `
echo "$SYNOD_SCHEDULE_ID $SYNOD_NOMINAL_TIME_MS $SYNOD_DATE $SYNOD_PARAM_REGION"
echo "body: $(cat "\${SYNOD_WEBHOOK_BODY:-/dev/null}")"
echo "$(cat data.txt) $TEAM $(echo "$MARKED $FILED" | tr a-z A-Z)"
if test -f /bin/busybox -a ! -d /usr; then echo in the image; fi
`;
const REPORTED_HEADERS = ['synod-schedule-id', 'synod-nominal-time-ms', 'synod-date', 'synod-params'];

/** A coordinator that restarts without this wrapper finds that it has been down for 15 s. */
const CLOCK_BEHIND = [
  'env',
  'NODE_OPTIONS=--import=data:text/javascript,globalThis.now=Date.now;Date.now=()=>now()-15e3',
];

const describeWithEngine = engineMissing() === undefined ? describe : describe.skip;

describeWithEngine('what a run carries (1 coordinator, 1 agent with an engine, 1 handler worker)', () => {
  let engine: TestEngine;
  let cluster: LocalCluster;
  let worker: SynodWorker;
  let server: Server;
  let diffOfExport: Finished;
  const runs = new Map<string, Promise<Run>>();

  const WAYS: readonly Way[] = [
    { way: 'timer', rules: EACH_SECOND, isByTimer: true, start: (id) => oneOfTheTimer(id, 'fired') },
    { way: 'catch-up', rules: EACH_SECOND, isByTimer: true, start: (id) => oneOfTheTimer(id, 'caughtUp') },
    { way: 'trigger', start: trigger },
    { way: 'webhook', start: deliver },
    { way: 'backfill', rules: HOURLY, start: backfill },
    { way: 'automatic retry', retries: 1, start: deliver },
    { way: 'job retry', retries: 0, start: retriedBy((jobId) => cluster.client.retry(jobId)) },
    { way: 'retry from the history', start: retriedBy((jobId) => cluster.client.retry(jobId)) },
    {
      way: 'bulk retry',
      shapes: ['workflow'],
      retries: 0,
      start: retriedBy((jobId) => cluster.client.bulk.retry({ jobIds: [jobId] })),
    },
    { way: 'redrive', shapes: ['command'], retries: 0, start: retriedBy((_, id) => cluster.client.queues.redrive(id)) },
    {
      way: 'retry of a step',
      shapes: ['workflow'],
      start: retriedBy((jobId) => cluster.client.retry(`${jobId}.command`)),
    },
    { way: 'corrected retry', shapes: ['workflow'], retries: 0, start: retriedBy(retryWithFile) },
    { way: 'resubmit', start: async (id) => resubmit(await outliveSchedule(id, await deliver(id))) },
    {
      way: 'resubmit after an edit',
      shapes: ['command'],
      rules: HOURLY,
      start: async (id) => resubmit(await outliveDefinition(id, await backfill(id))),
    },
    { way: 'on failure', retries: 0, job: { onFailure: { script: REPORT } }, start: onFailure },
    {
      way: 'on failure to a handler',
      shapes: ['command'],
      retries: 0,
      job: { onFailure: { handler: 'report' } },
      start: onFailure,
    },
    {
      way: 'resubmit of an on-failure job',
      shapes: ['command'],
      retries: 0,
      job: { onFailure: { script: REPORT } },
      start: async (id) => resubmit(await onFailure(id)),
    },
  ];
  const ROWS = WAYS.flatMap((row) =>
    (row.shapes ?? SHAPES).map((shape) => ({ ...row, shape, id: `${row.way} ${shape}`.replaceAll(' ', '-') })),
  );

  beforeAll(async () => {
    server = createServer(({ headers }, response) => {
      response.setHeader('content-type', 'text/plain').end(REPORTED_HEADERS.map((name) => headers[name]).join(' '));
    });
    [engine] = await Promise.all([startEngine(), once(server.listen(0, '127.0.0.1'), 'listening')]);
    const wrappers = [CLOCK_BEHIND];
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 0,
      // Each container starts in a session of its own, so many at once would leave the coordinator hardly any CPU time.
      capacity: 2,
      agentWrapper: engine.wrapper,
      coordinatorWrapper: () => wrappers.shift() ?? [],
    });
    write('secrets', 'db-password', 'from-the-file');
    write('jobs', 'data.txt', 'from-a-file');
    const schedules = Object.fromEntries(ROWS.map((row) => [row.id, scheduleOf(row)]));
    await synod('apply', write('jobs', 'schedules.json', JSON.stringify({ schedules })));
    diffOfExport = await cluster.cli(['diff', write('jobs', 'exported.yaml', await synod('cluster', 'export'))]);

    await cluster.process('c1').end('SIGTERM');
    await cluster.startCoordinator('c1');
    await Promise.all(ROWS.filter(({ isByTimer }) => isByTimer).map(startRow));
    await cluster.startAgent('w1', ['--containers', ENGINE, '--secrets', join(cluster.directory, 'secrets')]);
    worker = new SynodWorker({ addresses: cluster.addresses, handlers: { report } });
    await worker.start();
    // A row that fails reports its error in its own test.
    void Promise.allSettled(ROWS.filter(({ isByTimer }) => !isByTimer).map(startRow));
  });

  afterAll(async () => {
    await worker.stop();
    await cluster.stop();
    server.close();
    await engine.stop();
  });

  it.each(ROWS)('$way: a $shape gets all that its run carries', async ({ id }) => {
    const run = await (runs.get(id) as Promise<Run>);
    for (const job of await jobsOnWorkers(run.jobId)) {
      expect([job.jobId, job.state, reportOf(job)]).toEqual([job.jobId, 'succeeded', expectedReport(job, id, run)]);
    }
  });

  it('an export of the schedules differs in nothing from the cluster', () => {
    expect(diffOfExport).toMatchObject({ status: 0 });
  });

  function startRow({ id, start }: (typeof ROWS)[number]): Promise<Run> {
    const run = start(id);
    runs.set(id, run);
    return run;
  }

  function scheduleOf({ id, shape, rules = WEBHOOK, job, retries }: (typeof ROWS)[number]): object {
    const script = retries === undefined ? REPORT : `${REPORT}test "$SYNOD_ATTEMPT" != 1`;
    const command = { script, ...(retries && { retries, retry: { initial: '1ms' } }) };
    const task = shape === 'command' ? command : { jobs: stepsOf(command) };
    return { ...rules, params: PARAMS, job: { queue: id, ...SHARED, ...task, ...job } };
  }

  function stepsOf(command: object): object {
    const { port } = server.address() as AddressInfo;
    return {
      command,
      items: { needs: 'command', handler: 'report', forEach: ['a', 'b'] },
      request: { needs: 'command', http: `http://127.0.0.1:${port}/` },
    };
  }

  // The ways to start a run

  async function oneOfTheTimer(scheduleId: string, wanted: FiringDecision['outcome']): Promise<Run> {
    const { schedules, bulk } = cluster.client;
    const { jobId = '', fromMs } = await until(`a run that has ${wanted}`, async () =>
      (await schedules.get(scheduleId)).ledger.find(({ outcome }) => outcome === wanted),
    );
    await schedules.delete(scheduleId);
    const others = (await jobIdsOf({ schedule: scheduleId })).filter((other) => other !== jobId);
    await bulk.cancel({ jobIds: others });
    return { jobId, nominalMs: fromMs, date: new Date(fromMs).toISOString().slice(0, 10), region: 'eu', body: '' };
  }

  async function trigger(scheduleId: string): Promise<Run> {
    await cluster.client.schedules.trigger(scheduleId, { params: { region: 'us' }, date: '2024-02-29' });
    return { ...(await onlyRunOf(scheduleId)), date: '2024-02-29', region: 'us', body: '' };
  }

  async function deliver(scheduleId: string): Promise<Run> {
    const body = `a push to ${scheduleId}`;
    const request = { method: 'POST', headers: { authorization: `Bearer ${KEY}` }, body };
    expect(await fetch(`${cluster.httpOf('c1')}/v1/hooks/${scheduleId}`, request)).toMatchObject({ ok: true });
    const run = await onlyRunOf(scheduleId);
    const { date = 'no date' } = await cluster.client.get(run.jobId);
    return { ...run, date, region: 'eu', body };
  }

  /** Runs for an hour in which Tokyo already has the next day. */
  async function backfill(scheduleId: string): Promise<Run> {
    const nominalMs = Date.UTC(2025, 2, 3, 17);
    const span = { fromMs: nominalMs, toMs: nominalMs + 60_000, params: { region: 'us' } };
    await cluster.client.schedules.backfill(scheduleId, span);
    return { ...(await onlyRunOf(scheduleId)), nominalMs, date: '2025-03-04', region: 'us', body: '' };
  }

  function retriedBy(retry: (jobId: string, scheduleId: string) => Promise<unknown>): Way['start'] {
    return async (scheduleId) => {
      const run = await outliveSchedule(scheduleId, await deliver(scheduleId));
      await retry(run.jobId, scheduleId);
      expect(await cluster.client.get(run.jobId)).toHaveProperty('retriedAtMs', expect.any(Number));
      return run;
    };
  }

  function retryWithFile(jobId: string, queue: string): Promise<string> {
    const corrected = { queue, ...SHARED, params: { region: { default: 'other' } }, jobs: stepsOf({ script: REPORT }) };
    return synod('workflow', 'retry', jobId, '--file', write('jobs', 'corrected.json', JSON.stringify(corrected)));
  }

  async function resubmit(run: Run): Promise<Run> {
    return { ...run, jobId: (await cluster.client.resubmit(run.jobId)).jobId };
  }

  async function onFailure(scheduleId: string): Promise<Run> {
    const run = await outliveSchedule(scheduleId, await deliver(scheduleId));
    const [jobId = ''] = await jobIdsOf({ labels: { 'synod.failed-job': run.jobId } });
    return { ...run, jobId };
  }

  /** Deletes the run's schedule, and waits for the end of the run. */
  async function outliveSchedule(scheduleId: string, run: Run): Promise<Run> {
    await cluster.client.schedules.delete(scheduleId);
    await cluster.client.wait(run.jobId);
    return run;
  }

  /** Gives the run's schedule another job and other parameters, and waits for the end of the run. */
  async function outliveDefinition(scheduleId: string, run: Run): Promise<Run> {
    const params = [{ name: 'region', default: 'other' }];
    await cluster.client.schedules.set(scheduleId, { params, job: { exec: { command: 'false' } } });
    await cluster.client.wait(run.jobId);
    return run;
  }

  async function onlyRunOf(scheduleId: string): Promise<Pick<Run, 'jobId' | 'nominalMs'>> {
    const decision = (await cluster.client.schedules.get(scheduleId)).ledger.find(({ jobId }) => jobId !== undefined);
    return { jobId: decision?.jobId ?? '', nominalMs: decision?.fromMs ?? 0 };
  }

  // What the workers have received

  /** Waits for the job's end. Returns the job itself, or the jobs of a workflow that workers ran. */
  async function jobsOnWorkers(jobId: string): Promise<Job[]> {
    const job = await cluster.client.wait(jobId);
    if (job.spec.workflow === undefined) return [job];
    return Promise.all(['command', 'items.0', 'items.1', 'request'].map((it) => cluster.client.get(`${jobId}.${it}`)));
  }

  async function jobIdsOf(filter: Parameters<LocalCluster['client']['list']>[0]): Promise<string[]> {
    const jobIds: string[] = [];
    for await (const { jobId } of cluster.client.list(filter)) jobIds.push(jobId);
    return jobIds;
  }

  async function synod(...words: string[]): Promise<string> {
    const { status, stdout, stderr } = await cluster.cli(words);
    expect({ status, stdout, stderr }).toMatchObject({ status: 0 });
    return stdout;
  }

  function write(folder: string, name: string, content: string): string {
    const path = join(cluster.directory, folder, name);
    mkdirSync(join(cluster.directory, folder), { recursive: true, mode: 0o700 });
    writeFileSync(path, content, { mode: 0o600 });
    return path;
  }
});

function report({ scheduleId, nominalMs, date, params, webhook }: HandlerContext): string {
  return `${scheduleId} ${nominalMs} ${date} ${params['region']}\nbody: ${Buffer.from(webhook?.body ?? []).toString()}\n`;
}

function reportOf({ spec, attempts }: Job): string {
  const { stdoutTail = [], result = [] } = attempts.at(-1) ?? {};
  const text = Buffer.from(spec.exec === undefined ? result : stdoutTail).toString();
  return spec.http === undefined ? text : (JSON.parse(text) as { body: string }).body;
}

/** Only a command has files, variables, secrets and an image, and a request gets no webhook body. */
function expectedReport({ spec }: Job, scheduleId: string, { nominalMs, date, region, body }: Run): string {
  const time = `${scheduleId} ${nominalMs} ${date}`;
  if (spec.http !== undefined) return `${time} ${JSON.stringify({ region })}`;
  const inputs = `${time} ${region}\nbody: ${body}\n`;
  return spec.exec === undefined ? inputs : `${inputs}from-a-file billing MARKED-VALUE FROM-THE-FILE\nin the image\n`;
}
