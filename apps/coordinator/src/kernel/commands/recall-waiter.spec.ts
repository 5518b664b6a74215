import type { RequestRefusedError } from '@synod/contracts';
import { featureLabels, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobSpec } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { anEnd, aSpec, aWorker, TestState } from '../../testing/basics.spec-support.js';
import { CHANGE_RECALL_WAIT_MS, RECALL_WAIT_MS, RecallWaiter, SUBMISSION_RECALL_WAIT_MS } from './recall-waiter.js';

const PAUSE = { type: 'pauseQueue', queue: 'default', paused: true, reason: '' } as const;
const NO_NUMBERS = { queues: ['default'], maxRunning: 0, maxRunningPerKey: 0 };
const UNANSWERED = { code: 'recallUnanswered' };

/** A real state machine with one full worker, which has prefetched two jobs. The tests act on the second. */
class Scene {
  readonly state = new TestState();
  readonly clock = new VirtualClock();
  readonly jobId: JobId;
  private readonly earlierJobId: JobId;
  private readonly waiter = new RecallWaiter({
    view: this.state.machine,
    clock: this.clock,
    timers: this.clock,
    propose: (command) => Promise.resolve(this.apply(command)),
  });

  constructor(changes: Partial<JobSpec> = {}, level = 17) {
    const { state } = this;
    state.apply({ type: 'setFeatureLevel', level });
    const worker = aWorker('w1', { capacity: 1, labels: featureLabels(['recalls']) });
    state.apply({ type: 'openAgentSession', worker, held: [] });
    state.assign(state.submit(1)[0] as JobId, 'w1');
    this.earlierJobId = this.prefetch({});
    this.jobId = this.prefetch(changes);
  }

  /** Returns a function that gives the command's reply or the facts of its error, or undefined while it is held back. */
  async propose(command: Command, timeoutMs = 30_000): Promise<() => Promise<unknown>> {
    const reply = this.waiter
      .propose(command, { sheddable: false, timeoutMs })
      .catch((error: RequestRefusedError) => error.facts);
    const current = () => Promise.race([reply, new Promise<undefined>((resolve) => setImmediate(resolve, undefined))]);
    await current();
    return current;
  }

  answer(answer: 'givenBack' | 'started'): void {
    this.report(this.earlierJobId, answer);
    this.report(this.jobId, answer);
  }

  report(jobId: JobId, answer: 'givenBack' | 'started'): void {
    const { attempt, fencingToken } = this.state.machine.activeAttempt(jobId) ?? ({} as never);
    const startedAtMs = answer === 'started' ? 1 : undefined;
    const end = answer === 'started' ? undefined : anEnd({ outcome: 'lost', errorType: 'notStarted' });
    const reports = [{ jobId, attempt, fencingToken, startedAtMs, finishedAtMs: undefined, end }];
    this.apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports });
  }

  removal(): Command {
    return {
      type: 'cancelJob',
      jobId: this.jobId,
      reason: '',
      ifRevision: this.state.machine.job(this.jobId)?.revision ?? 0,
    };
  }

  loseWorker(): void {
    this.apply({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'lost' });
  }

  private prefetch(changes: Partial<JobSpec>): JobId {
    const { state } = this;
    const jobId = state.submit(1, changes)[0] as JobId;
    state.apply({ type: 'assignJobs', assignments: [{ ...state.assignment(jobId, 'w1'), prefetch: true }] });
    return jobId;
  }

  private apply(command: Command): CommandReply {
    const applied = this.state.apply(command);
    this.waiter.applied(applied);
    return applied.replies[0] as CommandReply;
  }
}

function submission(changes: Partial<JobSpec>): Command {
  return { type: 'submitJobs', specs: [aSpec(changes)], idempotencyKey: '' };
}

describe('a command that recalls a prefetched job', () => {
  it.each(['givenBack', 'started'] as const)(
    'is answered after the worker (%s), and holds up no other',
    async (answer) => {
      const scene = new Scene();
      const pause = await scene.propose(PAUSE);
      const other = await scene.propose(submission({}));
      expect([await pause(), await other()]).toMatchObject([undefined, { type: 'jobsSubmitted' }]);
      scene.answer(answer);
      expect(await pause()).toMatchObject({ type: 'queueChanged' });
    },
  );

  it.each<Command>([
    { type: 'setLimit', name: 'customer', settings: { ...NO_NUMBERS, maxRunningPerKey: 1 } },
    { type: 'pauseLimit', name: 'customer', paused: true, reason: '' },
    { type: 'setLimitKey', name: 'customer', limitKey: 'acme', limits: { maxRunning: 1 } },
    { type: 'pauseLimitKey', name: 'customer', limitKey: 'acme', paused: true, reason: '' },
  ])('is answered after the worker if it changes a named limit with $type', async (command) => {
    const scene = new Scene({ limitKey: 'acme' }, MAX_FEATURE_LEVEL);
    const creation = await scene.propose({ type: 'setLimit', name: 'customer', settings: NO_NUMBERS });
    const change = await scene.propose(command);
    expect([await creation(), await change()]).toMatchObject([{ type: 'queueChanged' }, undefined]);
    scene.answer('givenBack');
    expect(await change()).toMatchObject({ type: 'queueChanged' });
  });

  it.each([
    [PAUSE, RECALL_WAIT_MS],
    [submission({ priority: 1 }), SUBMISSION_RECALL_WAIT_MS],
  ])('waits for a silent worker only within its bound, and only once (%#)', async (command, waitMs) => {
    const scene = new Scene();
    const first = await scene.propose(command);
    scene.clock.advance(waitMs - 1);
    expect(await first()).toBeUndefined();
    scene.clock.advance(1);
    expect(await first()).toBeDefined();
    const second = await scene.propose(command);
    expect(await second()).toBeDefined();
  });

  it('is applied with the revision that its caller has seen, once the job is back', async () => {
    const scene = new Scene();
    const removal = await scene.propose(scene.removal());
    scene.answer('givenBack');
    expect(await removal()).toMatchObject({ type: 'jobCancelled' });
  });

  it('is refused if it has a condition, and the job has started', async () => {
    const scene = new Scene();
    const removal = await scene.propose(scene.removal());
    scene.answer('started');
    expect(await removal()).toMatchObject({ refusal: { code: 'revisionMismatch' } });
  });

  it('waits longer than other submissions if it replaces the job', async () => {
    const scene = new Scene({ uniqueKey: 'k', uniqueForMs: 1_000 });
    const replacement = await scene.propose(submission({ uniqueKey: 'k', onDuplicate: 'replace', priority: 1 }));
    scene.clock.advance(CHANGE_RECALL_WAIT_MS - 1);
    expect(await replacement()).toBeUndefined();
    scene.answer('givenBack');
    expect(await replacement()).toMatchObject({ jobIds: [scene.jobId] });
    expect(scene.state.machine.job(scene.jobId)?.spec.priority).toBe(1);
  });

  it('is applied once its own job is back, although the worker has not answered for another', async () => {
    const scene = new Scene();
    const removal = await scene.propose(scene.removal());
    scene.report(scene.jobId, 'givenBack');
    expect(await removal()).toMatchObject({ type: 'jobCancelled' });
  });

  it('treats a job as started if its worker is lost meanwhile', async () => {
    const scene = new Scene({ uniqueKey: 'k', onDuplicate: 'drop' });
    const removal = await scene.propose(scene.removal());
    const replacement = await scene.propose(submission({ uniqueKey: 'k', onDuplicate: 'replace' }));
    scene.loseWorker();
    expect(await removal()).toMatchObject({ refusal: { code: 'revisionMismatch' } });
    expect(await replacement()).toMatchObject({ type: 'jobsSubmitted' });
    expect(scene.state.machine.counts()).toMatchObject({ ready: 3, waiting: 1 });
  });
});

describe.each<[string, (scene: Scene) => Command]>([
  ['change', ({ jobId }) => ({ type: 'changeJob', jobId, ifRevision: undefined, priority: 1, queue: undefined })],
  ['replacement', () => submission({ uniqueKey: 'k', onDuplicate: 'replace', priority: 1 })],
  ['removal', (scene) => scene.removal()],
])('the %s of a job whose worker is silent', (_name, commandOf) => {
  it.each([
    [30_000, CHANGE_RECALL_WAIT_MS],
    [900, 900],
  ])('fails without effect, even if the worker answers later (a try of %i ms)', async (timeoutMs, waitMs) => {
    const scene = new Scene({ uniqueKey: 'k', uniqueForMs: 60_000 });
    const change = await scene.propose(commandOf(scene), timeoutMs);
    scene.clock.advance(waitMs - 1);
    expect(await change()).toBeUndefined();
    scene.clock.advance(1);
    expect(await change()).toEqual({ ...UNANSWERED, jobId: scene.jobId });
    scene.answer('givenBack');
    await change();
    expect(scene.state.machine.counts()).toMatchObject({ ready: 2, waiting: 0 });
    expect(scene.state.machine.job(scene.jobId)?.spec.priority).not.toBe(1);
  });

  it('waits again when it is repeated, and takes effect if the job then comes back', async () => {
    const scene = new Scene({ uniqueKey: 'k', uniqueForMs: 60_000 });
    const first = await scene.propose(commandOf(scene));
    scene.clock.advance(CHANGE_RECALL_WAIT_MS);
    expect(await first()).toMatchObject(UNANSWERED);
    const second = await scene.propose(commandOf(scene));
    scene.clock.advance(CHANGE_RECALL_WAIT_MS - 1);
    scene.answer('givenBack');
    expect(await second()).toMatchObject({ type: expect.stringMatching(/^job/) as string });
  });
});
