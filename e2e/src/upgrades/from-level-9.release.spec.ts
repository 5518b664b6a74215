import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { script, SynodClient } from '@synod/client';
import type { JobSpec, StepSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { Gate, LocalCluster, until, untilPasses } from '../index.js';
import { earlierApps, featureLevels, KEEP_JOBS, restartAgent, restartCoordinator } from '../harness/earlier.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';

const released = earlierApps('3b543303cc431addee0508e9ccf9553fb7b26371');
const RELEASED_LEVEL = 9;
const DAY_MS = 86_400_000;
const TOO_LOW = { facts: { code: 'failedPrecondition', reason: 'FEATURE_LEVEL_TOO_LOW' } };

/** A job that runs a shell line. It survives any pause of its agent or of the cluster, so that it runs only once. */
function shell(line: string): JobSpec {
  return { exec: { command: 'sh', args: ['-c', line] }, lostAfterMs: HANG_LIMIT_MS };
}

const PATIENT = { timeoutMs: HANG_LIMIT_MS };
const QUICK = shell('true');
const SCRIPT: JobSpec = { exec: script('true\necho done') };

/** Jobs that version 0.2 can't run, by what is new in them. */
const NEW_JOBS: Readonly<Record<string, JobSpec>> = {
  'a script': SCRIPT,
  'a script in a step': { workflow: { steps: [{ name: 'a', job: SCRIPT }] } },
  'a script after a failure': { ...QUICK, onFailure: SCRIPT },
  'a clean-up step': { workflow: { steps: [{ name: 'a', job: QUICK, always: true }] } },
};

/** A workflow of two steps, the second of which has these fields. */
function withSecondStep(fields: Partial<StepSpec>): JobSpec {
  const first = { name: 'a', job: shell('echo x > "$SYNOD_RESULT"') };
  return { workflow: { steps: [first, { name: 'b', job: QUICK, ...fields }] } };
}

/** Jobs with new syntax in an old field. A client of 0.2 keeps the text through an edit. */
const NEW_SYNTAX = [withSecondStep({ when: 'a == "x" and a != "y"' }), withSecondStep({ needs: { a: 'ran' } })];

(released === undefined ? describe.skip : describe)('an upgrade from version 0.2', () => {
  let cluster: LocalCluster;

  afterEach(async () => {
    LoadUnderTest.abortAll();
    await cluster.stop();
  });

  it('needs no pause: work in flight runs once, the members agree, and new fields wait for the last coordinator', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, apps: released });
    for (const id of ['w1', 'w2']) await cluster.startAgent(id, KEEP_JOBS);
    await cluster.workersOnline(2);
    const gate = new Gate(cluster.directory);
    const inFlight = await startWorkBehind(gate);
    await cluster.client.schedules.set('tick', { everyMs: 1_000, job: QUICK });
    const load = await LoadUnderTest.start(cluster, { intervalMs: 200 });

    // This agent introduces itself to a coordinator that ignores its new features.
    await restartAgent(cluster, 'w1', undefined);
    const last = await cluster.leader();
    const [first = '', second = ''] = cluster.coordinatorIds().filter((id) => id !== last);
    await restartCoordinator(cluster, first, undefined);
    await runWhatWasCorrected();
    await expectEqualStates();
    for (const id of [first, last]) await expectNewJobsRefusedAt(id);

    await until('the new version to lead', async () => {
      await cluster.client.transferLeadership(first);
      return (await cluster.leader()) === first || undefined;
    });
    await runWhatWasCorrected();
    await expectEqualStates();
    for (const id of [first, last]) await expectNewJobsRefusedAt(id);

    await restartCoordinator(cluster, second, undefined);
    await load.servesAgain();
    await restartCoordinator(cluster, last, undefined);
    await untilLevelIsRaised();
    // The agent that was upgraded first must get scripts without another restart.
    for (const [what, spec] of Object.entries(NEW_JOBS))
      expect([what, await outcomeOf(spec)]).toEqual([what, 'succeeded']);
    for (const spec of NEW_SYNTAX) expect(await outcomeOf(spec)).toBe('succeeded');

    await restartAgent(cluster, 'w2', undefined);
    gate.open();
    for (const jobId of inFlight.jobIds) expect((await cluster.client.wait(jobId, PATIENT)).state).toBe('succeeded');
    expect(inFlight.lines()).toEqual(['after 0', 'after 1', 'before', 'held', 'task 0', 'task 1', 'task 2', 'task 3']);
    await expectScheduleFiresAgain('tick');
    await cluster.client.schedules.delete('tick');
    expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
  });

  it('an agent of 0.2 gets no script, which waits for a newer agent', async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    cluster.apps = released;
    await cluster.startAgent('old');
    const { jobId } = await cluster.client.submit({ ...SCRIPT, priority: 10 });
    // The script is older and more urgent than this job, so the planner has passed it over by the time this job ends.
    expect(await outcomeOf(QUICK)).toBe('succeeded');
    expect((await cluster.client.get(jobId)).attempts).toEqual([]);

    cluster.apps = undefined;
    await cluster.startAgent('new');
    expect(await cluster.client.wait(jobId, PATIENT)).toMatchObject({
      state: 'succeeded',
      attempts: [{ workerId: 'new' }],
    });
  });

  it('the CLI of 0.2 edits a schedule unless it would drop a new field, which the current CLI can remove', async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    const { schedules } = cluster.client;
    const edit = (id: string) => cluster.cli(['schedule', 'edit', id, '--cron', '@monthly'], { apps: released });
    for (const job of NEW_SYNTAX) {
      await schedules.set('syntax', { cron: '@yearly', job });
      const { job: stored } = (await schedules.get('syntax')).spec;
      expect(await edit('syntax')).toMatchObject({ status: 0 });
      expect((await schedules.get('syntax')).spec).toMatchObject({ timing: { cron: '@monthly' }, job: stored });
    }

    for (const [what, job] of Object.entries(NEW_JOBS)) {
      await schedules.set('newer', { cron: '@yearly', job });
      const before = await schedules.get('newer');
      expect(`${what}: ${(await edit('newer')).stderr}`).toMatch(/upgrade the client|as new as the cluster/);
      expect((await schedules.get('newer')).spec).toEqual(before.spec);
    }

    await schedules.set('script', { cron: '@yearly', job: SCRIPT });
    const replace = ['schedule', 'create', 'script', '--cron', '@yearly', '--', 'true'];
    expect((await cluster.cli(replace, { apps: released })).stderr).toContain('upgrade the client');
    expect(await cluster.cli(['schedule', 'pause', 'script'], { apps: released })).toMatchObject({ status: 0 });
    expect(await cluster.cli(replace)).toMatchObject({ status: 0 });
    expect((await schedules.get('script')).spec.job.exec).toEqual({ command: 'true', args: [] });
  });

  it('the CLI of 0.2 sets a queue unless it would drop a new setting', async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    const { queues } = cluster.client;
    const edit = () => cluster.cli(['queue', 'set', 'mail', '--max-running', '2'], { apps: released });
    const ratePerKey = { tokens: 1, perMs: 1_000 };
    for (const settings of [{ weight: 1 }, { fair: true }, { ratePerKey }, { maxUnfinished: 3 }, { maxPriority: 0 }]) {
      await queues.set('mail', settings);
      expect((await edit()).stderr).toContain('upgrade the client');
      expect((await queues.get('mail')).settings).toMatchObject(settings);
    }
    await queues.set('mail', { maxRunning: 1 });
    expect(await edit()).toMatchObject({ status: 0 });
  });

  it('a cluster of 0.2 refuses a new setting of a queue, and accepts the old ones', async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0, apps: released });
    await expect(cluster.client.queues.set('mail', { maxPriority: 0 })).rejects.toMatchObject(TOO_LOW);
    expect(await cluster.cli(['queue', 'set', 'mail', '--max-running', '2', '--no-fair'])).toMatchObject({ status: 0 });
  });

  it('the current CLI works with a cluster of 0.2, which refuses only what is new', async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1, apps: released });
    const [workflow = ''] = await runWhatWasCorrected();
    const commands = [
      ['run', '--', 'echo', 'hello'],
      ['submit', '--array', '2', '--retries', '1', '--wait', '--', 'true'],
      ['jobs', '--text', 'echo'],
      ['stats'],
      ['job', 'show', workflow],
      ['job', 'logs', `${workflow}.fails`],
      ['job', 'lines', `${workflow}.fails`],
      ['job', 'logs', `${workflow}.fails`, '--follow'],
      ['job', 'explain', workflow],
      ['workflow', 'graph', workflow],
      ['job', 'retry', `${workflow}.items`],
      ['schedule', 'create', 'daily', '--cron', '@daily', '--', 'true'],
      ['schedule', 'edit', 'daily', '--retries', '2'],
      ['schedule', 'backfill', 'daily', '--from', '2020-01-01', '--to', '2020-01-02T00:00'],
      ['schedule', 'logs', 'daily'],
    ];
    for (const args of commands) expect({ args, ...(await cluster.cli(args)) }).toMatchObject({ status: 0 });

    const through = await cluster.cli([
      'schedule',
      'backfill',
      'daily',
      '--from',
      '2020-01-01',
      '--through',
      '2020-01-02',
    ]);
    expect(through.stderr).toContain('upgrade all coordinators');
    await expect(cluster.client.retry(workflow, { spec: NEW_SYNTAX[0] as JobSpec })).rejects.toMatchObject(TOO_LOW);
    const inheriting = { workflow: { env: { A: 'b' }, steps: [{ name: 'a', job: QUICK }] } };
    await expect(cluster.client.submit(inheriting)).rejects.toMatchObject(TOO_LOW);
  });

  it('a backup of 0.2 is restored whole, and its unfinished work runs', async () => {
    cluster = await LocalCluster.start({ coordinators: 1, joining: 1, agents: 1, apps: released });
    const finished = await runWhatWasCorrected();
    await cluster.client.queues.pause('held');
    // These steps keep the default `lostAfterMs`, because a restored cluster waits that long before it starts jobs.
    const steps: StepSpec[] = [
      { name: 'a', job: { exec: { command: 'sh', args: ['-c', 'seq 2 > "$SYNOD_RESULT"'] } } },
      { name: 'b', job: { exec: { command: 'true' }, queue: 'held' }, forEach: 'a' },
    ];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    await until(
      'the first step',
      async () => (await cluster.client.get(`${jobId}.a`)).state === 'succeeded' || undefined,
    );
    await cluster.client.schedules.set('nightly', { cron: '@yearly', job: { workflow: { steps } } });
    const stored = async () => ({
      jobs: await Promise.all(finished.map((id) => cluster.client.get(id))),
      schedule: await cluster.client.schedules.get('nightly'),
    });
    const before = await stored();
    const file = cluster.dataOf('backup');
    expect(await cluster.cli(['cluster', 'backup', file], { apps: released })).toMatchObject({ status: 0 });
    for (const id of ['w1', 'c1']) await cluster.process(id).end('SIGTERM');

    cluster.apps = undefined;
    expect(await cluster.cli(['cluster', 'verify-backup', file])).toMatchObject({ status: 0 });
    await cluster.startMember('c2', ['--restore', file]);
    // The current version may say more about the same records.
    expect(await stored()).toMatchObject(withoutEmptyFields(before));
    expect(await cluster.cli(['cluster', 'release'])).toMatchObject({ status: 0 });
    await cluster.startAgent('w2');
    await cluster.client.queues.resume('held');
    expect((await cluster.client.wait(jobId, PATIENT)).state).toBe('succeeded');
    await untilLevelIsRaised();
    expect(await outcomeOf(SCRIPT)).toBe('succeeded');
  });

  /** Starts a workflow and an array that wait for the gate halfway. Each of their jobs appends a line to one file. */
  async function startWorkBehind(gate: Gate) {
    const file = join(cluster.directory, 'lines');
    const steps: StepSpec[] = [
      { name: 'before', job: shell(`echo before >> ${file}; echo '[0, 1]' > "$SYNOD_RESULT"`) },
      { name: 'held', job: shell(`${gate.waitCommand}; echo held >> ${file}`), needs: { before: 'succeeded' } },
      {
        name: 'after',
        job: shell(`echo after $SYNOD_ITEM >> ${file}`),
        needs: { held: 'succeeded' },
        forEach: 'before',
      },
    ];
    const task = shell(`${gate.waitCommand}; echo task $SYNOD_ARRAY_INDEX >> ${file}`);
    const jobIds = await cluster.client.submitMany([
      { workflow: { steps } },
      { ...task, array: { size: 4, maxRunning: 2 } },
    ]);
    for (const child of [`${jobIds[0]}.held`, `${jobIds[1]}.1`])
      await until(`${child} to run`, async () => (await cluster.client.get(child)).state === 'running' || undefined);
    return { jobIds, lines: () => readFileSync(file, 'utf8').trimEnd().split('\n').sort() };
  }

  /**
   * Runs, retries and cancels workflows and arrays that level 10 decides differently. Below that level, a coordinator
   * that applied a correction would get another state hash than one of version 0.2. Returns the ids of the jobs.
   */
  async function runWhatWasCorrected(): Promise<readonly string[]> {
    const { client } = cluster;
    const result = (text: string) => shell(`echo "${text}" > "$SYNOD_RESULT"`);
    const steps: StepSpec[] = [
      { name: 'version', job: result('3.1') },
      { name: 'compare', job: QUICK, when: 'version == "3.10"' },
      { name: 'list', job: result("['a', 'b']") },
      { name: 'loop', job: QUICK, forEach: 'list' },
      { name: 'items', job: shell('test $SYNOD_ITEM = 1'), items: ['1', '2'] },
      { name: 'tasks', job: { ...shell('test $SYNOD_ARRAY_INDEX = 0'), array: 2 } },
      { name: 'fails', job: shell('echo no; false') },
      { name: 'handles', job: QUICK, needs: { fails: 'succeeded' } },
    ];
    const { jobId: failed } = await client.submit({ workflow: { steps } });
    const first = await client.wait(failed, PATIENT);
    // A retry that is resent after a change of leader is refused, although it has taken effect.
    await client.retry(failed).catch((error: unknown) => expect(error).toMatchObject({ code: 'failedPrecondition' }));
    const second = await client.wait(failed, PATIENT);
    expect(second.state).toBe('failed');
    expect(second.finishedAtMs).toBeGreaterThan(first.finishedAtMs ?? Infinity);

    const waiting = { ...QUICK, workerLabels: { nobody: 'has-this' } };
    const cancelled = await client.submitMany([
      { workflow: { steps: [{ name: 'a', job: waiting }] } },
      { ...waiting, array: 3 },
    ]);
    for (const jobId of cancelled) {
      await expect(client.change(jobId, { priority: 5 })).rejects.toMatchObject({ code: 'failedPrecondition' });
      await client.cancel(jobId);
      await client.wait(jobId, PATIENT);
    }
    return [failed, ...cancelled];
  }

  async function expectEqualStates(): Promise<void> {
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
    expect(await featureLevels(cluster)).toEqual([RELEASED_LEVEL]);
  }

  /** Checks that one coordinator refuses every new job, whichever way it is sent. */
  async function expectNewJobsRefusedAt(id: string): Promise<void> {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)], deadlineMs: HANG_LIMIT_MS });
    const submitter = client.submitter();
    try {
      const delayedId = await submitter.submit({ ...QUICK, delayMs: DAY_MS });
      for (const [what, job] of Object.entries(NEW_JOBS)) {
        const answers = await Promise.allSettled([
          client.submit(job),
          client.submitMany([QUICK, job]),
          submitter.submit(job),
          client.schedules.set('refused', { cron: '@yearly', job }),
        ]);
        expect({ id, what, answers }).toMatchObject({ id, what, answers: answers.map(() => ({ reason: TOO_LOW })) });
      }
      for (const job of NEW_SYNTAX) await expect(client.submit(job)).rejects.toThrow(/feature level|must be/);
      await expect(client.change(delayedId, { delayMs: 0 })).rejects.toMatchObject(TOO_LOW);
    } finally {
      await submitter.close();
      client.close();
    }
  }

  async function untilLevelIsRaised(): Promise<void> {
    await untilPasses('a feature level above that of 0.2', async () => {
      expect(Math.min(...(await featureLevels(cluster)))).toBeGreaterThan(RELEASED_LEVEL);
    });
  }

  async function expectScheduleFiresAgain(scheduleId: string): Promise<void> {
    const fired = async () => (await cluster.client.schedules.get(scheduleId)).counts.fired;
    const before = await fired();
    await until(`${scheduleId} to fire`, async () => (await fired()) > before || undefined);
  }

  async function outcomeOf(spec: JobSpec): Promise<string> {
    const { jobId } = await cluster.client.submit(spec);
    return (await cluster.client.wait(jobId, PATIENT)).state;
  }
});

/** Copies a value without its undefined fields, which `toMatchObject` would require to stay undefined. */
function withoutEmptyFields<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map(withoutEmptyFields) as Value;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  const filled = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(filled.map(([name, field]) => [name, withoutEmptyFields(field)])) as Value;
}
