import { JUMP_HOLD_MS } from '../../kernel/time/steady-clock.js';
import { aSpec } from '../../testing/basics.spec-support.js';
import { TestGroup } from '../../testing/group.spec-support.js';
import { surveyClocks } from './clock-survey.js';
import { resetTime } from './reset-time.js';

const YEAR_MS = 365 * 86_400_000;

describe('a group with wrong clocks', () => {
  let group: TestGroup;

  afterEach(() => group.stop());

  async function start(count: number): Promise<void> {
    group = await TestGroup.start(count);
    await group.until('the newest level', () => group.theLeader().kernel.view.featureLevel === group.featureLevel);
  }

  function setClocks(errorMs: number, ids = group.ids): void {
    for (const id of ids) group.clockErrorsMs.set(id, errorMs);
  }

  async function restart(id: string): Promise<void> {
    group.crash(id);
    await group.startNode(id);
    await group.pass(3_000, 10);
  }

  /** Applies a command, and returns by how many whole years cluster time is then ahead, if it is right otherwise. */
  async function yearsAhead(): Promise<number> {
    await group.until('a leader', () => group.leader() !== undefined);
    const leader = group.theLeader();
    await group.outcome('a command', leader.propose({ type: 'advanceTime' }));
    const aheadMs = leader.kernel.view.timeMs - group.clock.wallMs();
    const years = Math.round(aheadMs / YEAR_MS) + 0;
    expect(Math.abs(aheadMs - years * YEAR_MS)).toBeLessThan(1_000);
    return years;
  }

  function reset() {
    const { kernel, replication } = group.theLeader();
    const survey = () =>
      surveyClocks({
        voterIds: () => group.ids,
        statusOf: async (id) => ({ clockMs: group.node(id).kernel.clock.hostMs() }),
        monotonicMs: () => group.clock.monotonicMs(),
      });
    const modules = {
      view: kernel.view,
      stampClock: replication.stampClock,
      survey,
      confirmLeadership: () => kernel.leadership.confirm(),
      propose: kernel.proposeAsLeader,
    };
    return group.outcome('the reset', resetTime(modules));
  }

  it.each([1, 3])(
    'cluster (N=%d) keeps its time for ten minutes after all clocks jump, and then follows',
    async (count) => {
      await start(count);
      setClocks(YEAR_MS);
      await group.pass(JUMP_HOLD_MS - 5_000, 50);
      expect(await yearsAhead()).toBe(0);
      await group.pass(10_000, 10);
      // The leader notices the new time at its next reading, and waits for a majority to confirm it.
      group.theLeader().kernel.clusterTimeMs();
      await group.pass(3_000, 10);
      expect(await yearsAhead()).toBe(1);
    },
  );

  it('cluster (N=3) keeps its time while its members restart one by one after all clocks have jumped', async () => {
    await start(3);
    setClocks(YEAR_MS);
    for (const id of [...group.ids, ...group.ids]) {
      await restart(id);
      expect(await yearsAhead()).toBe(0);
      await group.pass(3_000, 10);
      expect(await yearsAhead()).toBe(0);
    }
  });

  it('cluster (N=3) keeps its time if two members restart together after all clocks have jumped', async () => {
    await start(3);
    setClocks(YEAR_MS);
    await group.pass(1_000, 10);
    const restarted = group.ids.slice(1);
    for (const id of restarted) group.crash(id);
    for (const id of restarted) await group.startNode(id);
    await group.pass(15_000, 10);
    expect(await yearsAhead()).toBe(0);
  });

  it('cluster (N=3) follows no clock that is wrong alone, and that member keeps its history', async () => {
    await start(3);
    const wrong = group.theLeader();
    const submitted = await group.outcome(
      'a job',
      wrong.propose({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' }),
    );
    const [jobId = ''] = submitted.type === 'jobsSubmitted' ? submitted.jobIds : [];
    await group.outcome('its end', wrong.propose({ type: 'cancelJob', jobId, reason: '' }));
    setClocks(YEAR_MS, [wrong.id]);
    await group.pass(JUMP_HOLD_MS + 10_000, 50);
    await group.outcome('pruning', wrong.history.prune());
    expect(wrong.history.find(jobId)?.state).toBe('cancelled');
    expect(group.theLeader()).not.toBe(wrong);
    expect(await yearsAhead()).toBe(0);
  });

  it('cluster (N=3) resets its time forwards and backwards, and no later leader brings the wrong time back', async () => {
    await start(3);
    setClocks(YEAR_MS);
    await reset();
    await group.pass(3_000, 10);
    expect(await yearsAhead()).toBe(1);
    setClocks(0);
    await group.pass(3_000, 10);
    await reset();
    for (let change = 0; change < 3; change += 1) {
      expect(await yearsAhead()).toBe(0);
      await group.outcome('a transfer', group.theLeader().replication.host.transferLeadership(group.ids[change]));
    }
    expect(await yearsAhead()).toBe(0);
  });

  it("cluster (N=3) resets its time to the majority's clocks, and not to the leader's", async () => {
    await start(3);
    setClocks(YEAR_MS, [group.theLeader().id]);
    await reset();
    expect(await yearsAhead()).toBe(0);
  });

  it('cluster (N=3) refuses a reset if no two clocks agree', async () => {
    await start(3);
    for (const [index, id] of group.ids.entries()) setClocks(index * YEAR_MS, [id]);
    await expect(reset()).rejects.toMatchObject({ reason: 'CLOCKS_DISAGREE' });
  });
});
