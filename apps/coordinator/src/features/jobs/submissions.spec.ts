import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { JobSpec, SubmitJobs } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import { aSpec, codeOf } from '../../testing/basics.spec-support.js';
import { TestGroup } from '../../testing/group.spec-support.js';
import type { TestNode } from '../../testing/group.spec-support.js';
import { Submissions } from './submissions.js';

const JOBS = 2_000;
const SPECS: readonly JobSpec[] = Array.from({ length: JOBS }, (_, at) => ({ ...aSpec(), labels: { at: String(at) } }));
const LARGE: SubmitJobs = { type: 'submitJobs', specs: SPECS, idempotencyKey: 'k' };

describe('a large submission (N=3)', () => {
  let group: TestGroup;

  beforeEach(async () => {
    group = await TestGroup.start();
    const isReady = (node: TestNode) => node.replication.state.view.featureLevel >= MIN_SERVING_LEVEL;
    await group.until('the feature level', () => group.all.every(isReady));
  });

  afterEach(() => {
    group.stop();
    expect(group.deaths).toEqual([]);
  });

  function submit(node: TestNode, submission = LARGE, remainingMs = Infinity, queues: readonly string[] = []) {
    const { clock } = group;
    const submissions = new Submissions({
      memoryCheck: { check: async () => undefined },
      view: node.replication.state.view,
      jobChanges: node.kernel.jobChanges,
      clock,
      timers: clock,
      pacing: node.replication.pacing,
      propose: (command, options) => node.replication.propose(command, options),
    });
    const call = { remainingMs, cancelled: false, signal: new AbortController().signal } as CallContext;
    setCaller(call, { queues } as Caller);
    return submissions.submit(submission, call);
  }

  const follower = () => group.followers()[0] as TestNode;
  const ready = (node: TestNode) => node.replication.state.view.counts().ready;
  const slicesStaged = (node: TestNode) =>
    node.applied.flatMap(({ replies }) => replies).filter(({ type }) => type === 'jobsStaged').length;

  it('is answered once all its jobs are readable, in order, and no log entry creates more than a slice of them', async () => {
    const node = follower();
    const readable = submit(node).then(({ jobIds }) => jobIds.map((id) => node.replication.state.view.job(id)?.spec));
    expect(await group.outcome('the ids', readable)).toEqual(SPECS);
    expect(Math.max(...node.applied.map(({ events }) => events.length))).toBeLessThanOrEqual(JOBS / 4);
  });

  it('does not block a single job that is submitted later', async () => {
    const node = follower();
    const large = submit(node);
    await group.until('a slice', () => slicesStaged(node) > 0);
    await group.outcome('the single job', submit(node, { ...LARGE, specs: [aSpec()], idempotencyKey: '' }));
    expect(ready(node)).toBeLessThan(JOBS);
    await group.outcome('the ids', large);
    expect(ready(node)).toBe(JOBS + 1);
  });

  it('leaves no job when its coordinator dies between two slices', async () => {
    const node = follower();
    void submit(node).catch(codeOf);
    await group.until('two slices', () => slicesStaged(node) === 2);
    group.crash(node.id);
    await group.pass(1_000, 10);
    expect(group.all.map(ready)).toEqual([0, 0]);
  });

  it('is completed by the next leader if the leader dies after the first jobs, and is replayed when it is resent', async () => {
    const node = group.theLeader();
    void submit(node).catch(codeOf);
    await group.until('the first jobs', () => ready(node) > 0);
    expect(ready(node)).toBeLessThan(JOBS);
    group.crash(node.id);
    await group.until('all jobs', () => group.all.every((it) => ready(it) === JOBS));
    const other = follower();
    const before = slicesStaged(other);
    const again = await group.outcome('the ids', submit(other));
    expect(again.replayed).toBe(true);
    expect(new Set(again.jobIds).size).toBe(JOBS);
    expect([ready(other), slicesStaged(other)]).toEqual([JOBS, before]);
  });

  it('continues after its caller times out, so that a retry finds it complete', async () => {
    const node = follower();
    const tooShortMs = 100 + 12;
    expect(await group.outcome('the first try', submit(node, LARGE, tooShortMs).catch(codeOf))).toBe('outcomeUnknown');
    await group.until('all jobs', () => ready(node) === JOBS);
    expect(await group.outcome('the next try', submit(node, LARGE, tooShortMs))).toMatchObject({ replayed: true });
  });

  it('without a key ends with its call, and leaves no job', async () => {
    const node = follower();
    const keyless = submit(node, { ...LARGE, idempotencyKey: '' }, 100 + 12).catch(codeOf);
    expect(['outcomeUnknown', 'overloaded']).toContain(await group.outcome('the refusal', keyless));
    await group.pass(500, 5);
    expect([slicesStaged(node) > 0, ready(node)]).toEqual([true, 0]);
  });

  it('creates new jobs under a key that expired while the log was idle', async () => {
    const node = follower();
    const shortLived = { ...LARGE, idempotencyKeyLifetimeMs: 1_000 };
    await group.outcome('the first ids', submit(node, shortLived));
    await group.pass(1_000, 10);
    expect(node.replication.state.view.knowsKey('k')).toBe(true);
    expect(await group.outcome('the second ids', submit(node, shortLived))).toMatchObject({ replayed: false });
    expect(ready(node)).toBe(2 * JOBS);
  });

  it('stages nothing when one of its jobs is for a queue that its token may not use', async () => {
    const node = follower();
    const specs = [{ ...aSpec(), queue: 'other' }, ...SPECS];
    const refusal = submit(node, { ...LARGE, specs }, Infinity, [aSpec().queue]).catch(codeOf);
    expect([await group.outcome('the refusal', refusal), slicesStaged(node)]).toEqual(['wrongQueue', 0]);
  });

  it('is created once when two coordinators stage it under the same key at the same time', async () => {
    const [first, second] = await group.outcome('both', Promise.all(group.followers().map((node) => submit(node))));
    expect(first?.jobIds).toEqual(second?.jobIds);
    expect(ready(follower())).toBe(JOBS);
  });
});
