import { existsSync, readdirSync } from 'node:fs';
import { shellOrder, outputOf } from '../guard.spec-support.js';
import type { AttemptEnding, StartOrder } from '../../shared/protocol/guard-protocol.js';
import { hostClock, hostTimers, jsonLogger } from '../../shared/platform/platform.js';
import { cleanUp, eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { attemptDirectory, dataDirectory } from '../../shared/storage/data-directory.js';
import { ContainerAttempt } from './container-attempt.js';
import type { ContainerOrder } from '../../shared/protocol/container-order.js';
import { DIGEST, FakeEngine } from '../../shared/containers/fake-engine.spec-support.js';

const CANCEL = { outcome: 'cancelled', message: 'cancelled', immediate: false } as const;
const LAPSE = { outcome: 'lost', message: 'its worker lease lapsed', immediate: true } as const;
const NO_LIMITS = { ulimits: [], memoryMaxBytes: 0, cpuMaxPercent: 0, pidsMax: 0, policy: 'prefer' } as const;

let engine: FakeEngine;

beforeEach(() => {
  engine = new FakeEngine();
});
afterEach(cleanUp);

function start(container: Partial<ContainerOrder> = {}, rest: Partial<StartOrder> = {}) {
  const data = temporaryFolder();
  const order = { ...shellOrder('job', 'true', rest), container: engine.order(container) };
  const files = attemptDirectory(dataDirectory(data), order.key);
  const lease = { hasLapsed: false };
  const attempt: ContainerAttempt = new ContainerAttempt(
    order,
    files,
    {
      env: { PATH: process.env.PATH },
      limits: { streamBytes: 2 ** 20, segmentBytes: 2 ** 17 },
      clock: hostClock,
      timers: hostTimers,
      log: jsonLogger(() => undefined),
    },
    {
      started: () => undefined,
      ended: () => undefined,
      checkLease: () => {
        if (lease.hasLapsed) attempt.stop(LAPSE);
      },
    },
  );
  return {
    attempt,
    files,
    lease,
    ending: attempt.run().then(() => attempt.snapshot().ending as AttemptEnding),
    started: () => eventually('the start', () => attempt.snapshot().process ?? undefined),
    stderr: () => outputOf(data, order, 'stderr'),
  };
}

const called = (subcommand: string) => eventually(`the call of ${subcommand}`, () => engine.calls.includes(subcommand));

describe('the image of a container', () => {
  beforeEach(() => engine.exitsWith(0));

  it('is pulled if it is missing, which shows in the output, and its digest is recorded', async () => {
    const { ending, stderr } = start();
    expect(await ending).toMatchObject({ outcome: 'succeeded', imageDigest: DIGEST });
    expect(stderr()).toBe('Pulling app:1\nCopying blob\n');
  });

  it.each([
    ['missing', false],
    ['never', false],
    ['always', true],
  ] as const)('that is present, with pull: %s, is pulled: %s', async (pull, isPulled) => {
    engine.write('image', '');
    expect((await start({ pull }).ending).outcome).toBe('succeeded');
    expect(engine.calls.includes('pull')).toBe(isPulled);
  });

  it('fails the job if it is missing and may not be pulled', async () => {
    expect(await start({ pull: 'never' }).ending).toMatchObject({ outcome: 'failed', startedAtMs: null });
    expect(engine.calls).toEqual(['image']);
  });

  it('fails the job with the cause if the pull fails', async () => {
    engine.before('pull', 'echo "Trying to pull" >&2; echo "Error: manifest unknown" >&2; exit 125');
    const message = "the image app:1 can't be pulled: manifest unknown";
    expect(await start().ending).toMatchObject({ outcome: 'failed', message });
  });

  it('has a time limit for its pull', async () => {
    engine.hold('pull');
    expect(await start({ pullTimeoutMs: 50 }).ending).toMatchObject({ outcome: 'timedOut', startedAtMs: null });
  });

  it('stops being pulled when the job is cancelled', async () => {
    engine.hold('pull');
    const { attempt, ending } = start();
    await called('pull');
    attempt.stop(CANCEL);
    expect((await ending).outcome).toBe('cancelled');
    expect(engine.calls).not.toContain('create');
  });
});

describe('an engine that is sick', () => {
  const DOWN = 'echo "Cannot connect to the daemon" >&2; exit 1';

  it.each(['image', 'pull', 'create'])('at the call of %s is a loss of an attempt that never started', async (call) => {
    engine.before(call, DOWN);
    engine.before('info', DOWN);
    const engineProblem = 'Cannot connect to the daemon';
    expect(await start().ending).toMatchObject({ outcome: 'lost', errorType: 'notStarted', engineProblem });
  });

  it('with a full disk is a loss, although it answers', async () => {
    engine.before('pull', 'echo "Error: writing blob: no space left on device" >&2; exit 125');
    expect((await start().ending).outcome).toBe('lost');
  });

  it('is not blamed for a command that exits with status 125', async () => {
    engine.exitsWith(125);
    expect(await start().ending).toMatchObject({ outcome: 'failed', exitCode: 125 });
  });

  it('loses the attempt if it can’t start the container', async () => {
    engine.before('start', 'echo "Error: no bridge" >&2; exit 125');
    expect(await start().ending).toMatchObject({ outcome: 'lost', message: 'its container did not start: no bridge' });
    expect(engine.hasContainer).toBe(false);
  });

  it('has its container removed if the start succeeds although the call fails', async () => {
    engine.before('start', 'echo running > state; exit 125');
    expect((await start().ending).outcome).toBe('lost');
    expect(engine.hasContainer).toBe(false);
  });
});

describe('a container that the engine refuses', () => {
  const REFUSE = 'echo "Error: error mounting /a to rootfs at /b" >&2; exit 125';

  it.each(['create', 'start'])('at %s fails its job if a trial container starts', async (call) => {
    engine.before(call, REFUSE);
    expect(await start().ending).toMatchObject({ outcome: 'failed', exitCode: 126, startedAtMs: null });
  });

  it.each(['create', 'start'])('at %s never started, and is its host’s fault, if the trial fails too', async (call) => {
    engine.before(call, REFUSE);
    engine.write('broken', '--init');
    expect(await start({ gpus: ['0'] }).ending).toMatchObject({
      outcome: 'lost',
      errorType: 'notStarted',
      causedByHost: true,
      engineProblem: 'the host is broken',
      failedTrial: { gpus: [] },
    });
  });

  it('is the fault of the host’s control groups if only a trial with limits fails', async () => {
    engine.before('start', REFUSE);
    engine.write('broken', '--memory');
    const limits = { ...NO_LIMITS, memoryMaxBytes: 2 ** 30 };
    expect((await start({}, { limits }).ending).failedTrial).toMatchObject({ limits: ['memory'] });
  });

  it.each([
    ['Error: address already in use', 'notStarted'],
    ['error during connect: EOF', undefined],
    ['Error response from daemon: ttrpc: closed', undefined],
  ])('with "%s" is lost with the error type %s', async (error, errorType) => {
    engine.before('start', `echo '${error}' >&2; exit 1`);
    const ending = await start().ending;
    expect([ending.outcome, ending.errorType, ending.failedTrial]).toEqual(['lost', errorType, undefined]);
    expect(ending.causedByHost).toBe(ending.passedTrial ? undefined : true);
  });
});

test('with SELinux, Docker labels the attempt’s directories, and can’t create a missing lease directory', async () => {
  engine.exitsWith(0);
  await start({ engine: { ...engine.order().engine, kind: 'docker', selinux: true } }).ending;
  expect(engine.read('arguments')).toMatch(/^--volume=.*:\/synod\/work:rw,Z\n--volume=.*:\/synod\/run:rw,Z$/m);
  expect(engine.read('arguments')).toMatch(/^--mount=.*,target=\/synod\/lease,readonly$/m);
});

describe('an engine that stops containers', () => {
  const of = (kind: 'podman' | 'docker') => ({ engine: { ...engine.order().engine, kind } });

  it.each([
    ['docker', 137, '', 'lost'],
    ['docker', 143, '', 'lost'],
    ['docker', 137, 'kill, die', 'lost'],
    ['docker', 137, 'kill 9, die', 'lost'],
    ['docker', 143, 'kill 15, die', 'lost'],
    ['docker', 137, 'kill 1, die', 'failed'],
    ['docker', 137, 'start, die', 'failed'],
    ['docker', 255, '', 'lost'],
    ['docker', 255, 'start, die', 'failed'],
    ['docker', 3, '', 'failed'],
    ['docker', 0, '', 'succeeded'],
    ['podman', 137, 'died, stop', 'lost'],
    ['podman', 137, '', 'failed'],
  ] as const)('with %s, status %i and the events "%s", the outcome is: %s', async (kind, status, events, outcome) => {
    engine.exitsWith(status);
    engine.write('events', events.replaceAll(', ', '\n'));
    expect((await start(of(kind)).ending).outcome).toBe(outcome);
  });

  it('a container that Docker has killed is lost, even if Docker then records status 0', async () => {
    engine.before('start', 'echo exited > state; exit 137');
    engine.write('finished', '2020-01-01T00:00:00Z');
    engine.write('events', 'kill\ndie');
    expect((await start(of('docker')).ending).outcome).toBe('lost');
  });

  it.each([
    ['before', '2020-01-01T00:00:00Z', 'succeeded'],
    ['after', '2200-01-01T00:00:00Z', 'lost'],
  ])('status 0 that is dated %s the connection broke (%s) has the outcome: %s', async (_when, finished, outcome) => {
    engine.before('start', 'echo exited > state; exit 125');
    engine.write('finished', finished);
    expect((await start().ending).outcome).toBe(outcome);
  });

  it.each(['image', 'pull', 'create'])('a restart during the call of %s is not the job’s fault', async (call) => {
    engine.before(call, 'echo "error during connect: EOF" >&2; exit 1');
    expect(await start().ending).toMatchObject({ outcome: 'lost', errorType: 'notStarted' });
  });

  it('a container that exits with status 0 while its host shuts down is lost', async () => {
    const { attempt, started, ending } = start();
    await started();
    attempt.unitStops('SIGTERM');
    engine.write('state', 'exited');
    expect(await ending).toMatchObject({ outcome: 'lost', message: 'its host stopped it' });
  });
});

describe('one live holder', () => {
  it('a container whose lease lapses while it is created never starts', async () => {
    const release = engine.hold('create');
    const { lease, ending } = start();
    await called('create');
    lease.hasLapsed = true;
    release();
    expect(await ending).toMatchObject({ outcome: 'lost', message: LAPSE.message, startedAtMs: null });
    expect(engine.calls).not.toContain('start');
    expect(engine.hasContainer).toBe(false);
  });

  it('a start that hangs loses its lease directory at once when the attempt is stopped', async () => {
    engine.hold('start');
    const { attempt, files, ending } = start();
    await called('start');
    const [, leaseDirectory = ''] = /source=(.*),target=\/synod\/lease/.exec(engine.read('arguments')) ?? [];
    expect(existsSync(leaseDirectory)).toBe(true);
    attempt.stop(LAPSE);
    expect(existsSync(leaseDirectory)).toBe(false);
    await ending;
    expect(readdirSync(files.root)).not.toContain('container');
  });

  it.each([125, 0])('an attempt ends only when its container is gone, even if rm exits with %i', async (status) => {
    engine.before('rm', `[ -e works ] || exit ${status}`);
    const { attempt, started, ending } = start();
    await started();
    attempt.stop(LAPSE);
    await eventually('a second try', () => engine.calls.filter((it) => it === 'rm').length >= 2);
    expect(attempt.ended).toBe(false);
    engine.write('works', '');
    expect((await ending).outcome).toBe('lost');
    expect(engine.hasContainer).toBe(false);
  });

  it.each([
    [2_300, 766],
    [59_300, 3_000],
  ])('a container without a local process, with a lease of %i ms, is killed %i ms early', async (leaseMs, leadMs) => {
    const { attempt, started, ending } = start({}, { leaseMs });
    expect((await started()).pid).toBe(0);
    expect(attempt.leaseLeadMs).toBe(leadMs);
    attempt.stop(CANCEL);
    expect((await ending).outcome).toBe('cancelled');
    expect(engine.calls).toContain('kill');
  });
});

describe('the engine’s client', () => {
  beforeEach(() => engine.exitsWith(0));

  it('gets no variable of the job in its environment, and no value in its arguments', async () => {
    const env = { DOCKER_HOST: 'job-1', CONTAINERS_CONF: 'job-2', PATH: 'job-3', LD_PRELOAD: 'job-4\nsecond line' };
    expect((await start({}, { env }).ending).outcome).toBe('succeeded');
    expect(engine.read('variables')).toContain('DOCKER_HOST=job-1\nCONTAINERS_CONF=job-2\nPATH=job-3\n');
    expect(engine.read('environment')).toContain('SYNOD_ENV_0=LD_PRELOAD=job-4\nsecond line');
    expect(engine.read('environment')).not.toMatch(/^(DOCKER_HOST|CONTAINERS_CONF|LD_PRELOAD)=|^PATH=job/m);
    expect(engine.read('arguments')).not.toContain('job-4');
  });

  it('gets the command only after the end of its flags', async () => {
    await start({}, { command: '--privileged', args: ['-v', '/:/host'] }).ending;
    expect(engine.read('arguments')).toMatch(/\n--\nabc\n--privileged\n-v\n\/:\/host\n$/);
  });

  it.each([
    ['podman', '--device=nvidia.com/gpu=2\n--device=nvidia.com/gpu=5\n'],
    ['docker', '--gpus="device=2,5"\n'],
  ] as const)('of %s gets the reserved GPUs, which the container numbers from 0', async (kind, flags) => {
    await start({ engine: { ...engine.order().engine, kind }, gpus: ['2', '5'] }).ending;
    expect(engine.read('arguments')).toContain(flags);
    expect(engine.read('variables')).toContain('CUDA_VISIBLE_DEVICES=0,1\n');
  });

  it('gets no GPU for a job that only names one in its variables', async () => {
    await start({}, { env: { SYNOD_GPUS: '0', NVIDIA_VISIBLE_DEVICES: 'all' } }).ending;
    expect(engine.read('arguments')).not.toContain('gpu');
    expect(engine.read('variables')).toContain('NVIDIA_VISIBLE_DEVICES=void\n');
  });

  it.each([
    ['prefer', 'succeeded'],
    ['require', 'failed'],
  ] as const)('gets no limit that it can’t enforce, and a job with the policy %s has %s', async (policy, outcome) => {
    const limits = { ...NO_LIMITS, memoryMaxBytes: 2 ** 30, policy };
    const ending = await start({ engine: { ...engine.order().engine, limits: [] } }, { limits }).ending;
    expect(ending.outcome).toBe(outcome);
    expect(engine.read('arguments')).not.toContain('--memory');
  });

  it('can’t reveal a secret in an error', async () => {
    engine.before('create', 'echo "Error: bad value hunter2-hunter2" >&2; exit 125');
    const { outcome, message } = await start({}, { hidden: [btoa('hunter2-hunter2')] }).ending;
    expect(outcome).toBe('failed');
    expect(message).toMatch(/bad value (?!hunter2)/);
  });
});
