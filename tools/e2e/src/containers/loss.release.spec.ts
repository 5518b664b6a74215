import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { EngineFaults } from '../harness/engine-faults.js';
import { hasEnded } from '../harness/pids.js';
import { ENGINE_CLIENTS, engineMissing, startEngine } from '../harness/engines.js';
import { BUSYBOX_IMAGE, type TestEngine } from '../harness/test-engine.js';
import { LocalCluster, until, untilPasses, untilRunning } from '../index.js';

const SHORTEST_MS = 3_000;

/**
 * The command of every job here. It leaves a line in a named pipe and keeps the pipe open. The kernel discards that
 * line when the last process closes the pipe, so a later attempt finds it exactly if a process of an earlier one is
 * alive. The command ignores SIGTERM, and has a daemon with its own session and an empty environment.
 */
const HOLDER = `
trap '' TERM
exec 3<> /shared/pipe
if read -t 0 <&3; then echo "$SYNOD_WORKER_ID" >> /shared/overlaps; fi
echo held >&3
[ "$SYNOD_WORKER_ID" != w2 ] || exit 0
env -i setsid sleep 600 &
: > /shared/started
until [ -e /shared/finish ]; do sleep 0.2; done`;

const missing = engineMissing();
if (missing !== undefined) process.stderr.write(`skipped: containers of lost workers: ${missing}\n`);

// Jobs start on w1, and move to w2, which has another engine. w3 shares w1's engine, and runs one job all the time.
(missing === undefined ? describe : describe.skip).each(ENGINE_CLIENTS)('one live holder, with %s', (client) => {
  let engine: TestEngine;
  let otherEngine: TestEngine;
  let faults: EngineFaults;
  let cluster: LocalCluster;
  let bystander: Holder;

  interface Holder {
    readonly jobId: string;
    readonly directory: string;
  }

  beforeAll(async () => {
    [engine, otherEngine] = await Promise.all([startEngine(client), startEngine(client)]);
    faults = new EngineFaults(engine);
    const shared = join(engine.directory, 'shared');
    mkdirSync(shared);
    const agentArgs = (id: string) => [
      `--containers=${client}`,
      `--allow-mounts=${shared}`,
      `--labels=role=${id === 'w3' ? 'bystander' : 'holder'}`,
      '--restart-grace=500ms',
    ];
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 3,
      argsOf: (id) => (id === 'c1' ? [] : agentArgs(id)),
      agentWrapperOf: (id) => (id === 'w2' ? otherEngine.wrapper : faults.wrapper),
    });
    bystander = await submit({ workerLabels: { role: 'bystander' }, lostAfterMs: 600_000 });
    await untilStarted(bystander);
  });

  beforeEach(() => allowOnly('w1'));

  afterEach(async () => {
    faults.heal();
    if (cluster.process('w1').isRunning) cluster.process('w1').kill('SIGCONT');
    else await cluster.startAgent('w1');
  });

  afterAll(async () => {
    await cluster.stop();
    await Promise.all([engine.stop(), otherEngine.stop()]);
  });

  async function allowOnly(workerId: 'w1' | 'w2'): Promise<void> {
    await cluster.client.setWorkerScheduling(workerId === 'w1' ? 'w2' : 'w1', { scheduling: 'cordoned' });
    await cluster.client.setWorkerScheduling(workerId, { scheduling: 'active' });
  }

  async function submit(rest: Partial<JobSpec> = {}, given?: string): Promise<Holder> {
    const directory = given ?? mkdtempSync(join(engine.directory, 'shared', 'job-'));
    if (given === undefined) execFileSync('mkfifo', [join(directory, 'pipe')]);
    const mounts = [{ source: directory, target: '/shared', readOnly: false }];
    const { jobId } = await cluster.client.submit({
      exec: { command: 'sh', args: ['-c', HOLDER], image: BUSYBOX_IMAGE, mounts },
      workerLabels: { role: 'holder' },
      lostAfterMs: SHORTEST_MS,
      killGraceMs: 200,
      ...rest,
    } as JobSpec);
    return { jobId, directory };
  }

  async function untilStarted({ jobId, directory }: Holder): Promise<void> {
    await until('the command to start', () => existsSync(join(directory, 'started')) || undefined);
    await untilRunning(cluster.client, [jobId]);
  }

  /** Starts a job on w1, and makes sure that its next attempt goes to w2. */
  async function startOnFirst(rest: Partial<JobSpec> = {}): Promise<Holder> {
    const holder = await submit(rest);
    await untilStarted(holder);
    await allowOnly('w2');
    return holder;
  }

  async function expectMovedWithoutOverlap({ jobId, directory }: Holder): Promise<void> {
    const { state, attempts } = await cluster.client.wait(jobId);
    expect([state, attempts[0]?.workerId, attempts.at(-1)?.workerId]).toEqual(['succeeded', 'w1', 'w2']);
    expect(existsSync(join(directory, 'overlaps'))).toBe(false);
  }

  /** The names of the job's containers on w1's engine, running or not. */
  const containersOf = ({ jobId }: Holder) =>
    engine.run('ps', '--all', `--filter=label=synod.job=${jobId}`, '--format={{.Names}}');

  const untilRemoved = (holder: Holder) =>
    untilPasses('the container to be removed', async () => expect(await containersOf(holder)).toBe(''));

  function guardPid(): number {
    const lock = readFileSync(join(cluster.dataOf('w1'), 'guard', 'guard.lock'), 'utf8');
    return (JSON.parse(lock) as { pid: number }).pid;
  }

  async function killBoth(): Promise<void> {
    const guard = guardPid();
    // The agent is suspended first, so that it can't react to the guard's death.
    cluster.process('w1').kill('SIGSTOP');
    process.kill(guard, 'SIGKILL');
    await cluster.process('w1').end('SIGKILL');
  }

  const FAILURES: [string, () => unknown][] = [
    ['a lapsed lease', () => cluster.process('w1').kill('SIGSTOP')],
    ['SIGKILL of the agent', () => cluster.process('w1').end('SIGKILL')],
    ['SIGKILL of the agent and its guard', killBoth],
  ];

  it('the jobs of these tests do notice a container that is still alive', async () => {
    await allowOnly('w2');
    const second = await submit({}, bystander.directory);
    await cluster.client.wait(second.jobId);
    expect(readFileSync(join(bystander.directory, 'overlaps'), 'utf8')).toContain('w2');
  });

  it.each([
    ['cancelled', {}],
    ['timedOut', { startToCloseTimeoutMs: 2_000 }],
  ])('an attempt that is reported as %s has no container', async (state, rest) => {
    const holder = await submit({ ...rest, lostAfterMs: 600_000 });
    if (state === 'cancelled') await untilStarted(holder).then(() => cluster.client.cancel(holder.jobId));
    expect((await cluster.client.wait(holder.jobId)).attempts).toMatchObject([{ state }]);
    expect(await containersOf(holder)).toBe('');
    await allowOnly('w2');
    await cluster.client.wait((await submit({}, holder.directory)).jobId);
    expect(existsSync(join(holder.directory, 'overlaps'))).toBe(false);
  });

  it.each(FAILURES)('after %s, the container is dead before the job moves', async (_name, fail) => {
    const holder = await startOnFirst();
    await fail();
    await expectMovedWithoutOverlap(holder);
    await untilRemoved(holder);
  });

  it('after SIGKILL of the guard, the container is removed before the job moves', async () => {
    const holder = await startOnFirst({ lostAfterMs: 600_000 });
    process.kill(guardPid(), 'SIGKILL');
    await until('the loss', async () => (await cluster.client.get(holder.jobId)).attempts.length > 1 || undefined);
    expect(await containersOf(holder)).toBe('');
    await expectMovedWithoutOverlap(holder);
  });

  it.each(FAILURES)('with a frozen engine and %s, the container is dead before the job moves', async (_name, fail) => {
    const holder = await startOnFirst();
    faults.freeze();
    await fail();
    await expectMovedWithoutOverlap(holder);
    faults.heal();
    await untilRemoved(holder);
  });

  it.each([
    ['a cancellation', 'cancelled', ({ jobId }: Holder) => cluster.client.cancel(jobId)],
    ['SIGKILL of the guard', 'lost', () => process.kill(guardPid(), 'SIGKILL')],
  ])('with a frozen engine, %s kills the container, and the attempt ends later', async (_name, state, fail) => {
    const holder = await startOnFirst({ lostAfterMs: 600_000 });
    const pid = Number(await engine.run('inspect', '--format={{.State.Pid}}', await containersOf(holder)));
    faults.freeze();
    await fail(holder);
    await until('the container to die', () => hasEnded(pid) || undefined);
    expect((await cluster.client.get(holder.jobId)).attempts).toMatchObject([{ state: 'running' }]);
    faults.heal();
    expect((await cluster.client.wait(holder.jobId)).attempts[0]).toMatchObject({ state });
    expect(await containersOf(holder)).toBe('');
  });

  it('with a frozen engine, a time-out kills the container, and the attempt ends later', async () => {
    faults.set('freezes-after-start');
    const holder = await submit({ startToCloseTimeoutMs: 500, lostAfterMs: 600_000 });
    await untilPasses('the container to be killed', async () => {
      const status = await engine.run('inspect', '--format={{.State.ExitCode}}', await containersOf(holder));
      expect(Number(status)).toBeGreaterThan(128);
    });
    await untilRunning(cluster.client, [holder.jobId]);
    faults.heal();
    expect((await cluster.client.wait(holder.jobId)).attempts).toMatchObject([{ state: 'timedOut' }]);
    expect(await containersOf(holder)).toBe('');
  });

  it('a start that a frozen engine carries out after the job has moved fails', async () => {
    faults.set('freezes-at-start');
    const holder = await submit();
    await until('the start to hang', () => faults.has('frozen') || undefined);
    await allowOnly('w2');
    await killBoth();
    await expectMovedWithoutOverlap(holder);
    const [name = ''] = (await containersOf(holder)).split('\n');
    await expect(engine.run('start', name)).rejects.toThrow(/no such file|source path does not exist/i);
    faults.heal();
    await untilRemoved(holder);
    expect(existsSync(join(holder.directory, 'started'))).toBe(false);
  });

  it('the next agent removes a container that no watchdog ends, because it has no lease', async () => {
    const holder = await startOnFirst({ mode: 'atLeastOnce', lostAfterMs: 600_000 });
    await killBoth();
    expect(await containersOf(holder)).not.toBe('');
    await cluster.startAgent('w1');
    await expectMovedWithoutOverlap(holder);
    expect(await containersOf(holder)).toBe('');
  });

  it('the sweep removes a stray container of its worker, but not one of another cluster', async () => {
    const own = await engine.run('inspect', '--format={{json .Config.Labels}}', await containersOf(bystander));
    const create = (labels: object) => {
      const flags = Object.entries(labels).map(([name, value]) => `--label=${name}=${String(value)}`);
      return engine.run('create', ...flags, BUSYBOX_IMAGE, 'true');
    };
    const stray = { ...(JSON.parse(own) as object), 'synod.worker': 'w1', 'synod.job': 'gone', 'synod.incarnation': 1 };
    const foreign = await create({ ...stray, 'synod.cluster': 'another' });
    const swept = await create(stray);
    await untilPasses('the sweep', async () => expect(await engine.containers()).not.toContain(swept));
    expect(await engine.containers()).toContain(foreign);
  });

  it('an agent whose engine fails says why, runs plain jobs, and takes containers when it works again', async () => {
    faults.set('broken');
    await untilPasses('the agent to say why', async () => {
      expect((await cluster.client.worker('w1')).labels['synod.containers.problem']).toContain('the test broke');
    });
    const workerLabels = { role: 'holder' };
    const boxed = await cluster.client.submit({ exec: { command: 'true', image: BUSYBOX_IMAGE }, workerLabels });
    const plain = await cluster.client.submit({ exec: { command: 'true' }, workerLabels });
    expect((await cluster.client.wait(plain.jobId)).state).toBe('succeeded');
    expect((await cluster.client.get(boxed.jobId)).attempts).toEqual([]);
    faults.heal();
    expect((await cluster.client.wait(boxed.jobId)).state).toBe('succeeded');
  });

  it('the other agent on the same engine has kept its container through all of this', async () => {
    writeFileSync(join(bystander.directory, 'finish'), '');
    const { attempts } = await cluster.client.wait(bystander.jobId);
    expect(attempts).toMatchObject([{ workerId: 'w3', state: 'succeeded' }]);
  });
});
