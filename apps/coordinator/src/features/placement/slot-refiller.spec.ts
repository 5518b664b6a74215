import { offerLabels } from '@synod/jobs';
import type { JobSpec, QueueSettings } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { RefillingLeader } from './refilling-leader.spec-support.js';

const RATE = { tokens: 100, perMs: 1_000, burst: 100 };
const KEYS = [{ limitKey: 'a' }, { limitKey: 'b' }];
const BACKLOGS: [string, Partial<QueueSettings>, Partial<JobSpec>[]][] = [
  ['in a plain queue', {}, [{}]],
  ['in a fair queue', { fair: true }, KEYS],
  ['in a limited queue', { maxRunning: 1 }, [{}]],
  ['with a limit for its only key', { maxRunningPerKey: 1 }, [{ limitKey: 'a' }]],
  ['in a fair queue with limits and rates', { fair: true, maxRunningPerKey: 1, rate: RATE, ratePerKey: RATE }, KEYS],
  ['in weighted queues', { weight: 3 }, [{}, { queue: 'other' }]],
  ['with a placement policy', {}, [{ placement: 'spread' }]],
  ['with resources', {}, [{ resources: { cpu: 1 } }]],
  ['of array tasks', { fair: true }, [{ array: { size: 3, maxRunning: 0, maxFailed: 0 } }]],
];

async function leaderWithBacklog(capacity: number): Promise<RefillingLeader> {
  const leader = new RefillingLeader();
  leader.open('w1', { capacity });
  leader.submit(20);
  await leader.applyAll();
  return leader;
}

describe('refilling a slot', () => {
  it.each(BACKLOGS)('a backlog %s costs one entry for each job at a capacity of 1', async (_, settings, specs) => {
    const leader = new RefillingLeader();
    leader.open('w1', { capacity: 1, labels: offerLabels({ cpu: 1 }) });
    leader.setQueue('default', settings);
    for (const spec of specs) leader.submit(6, spec);
    await leader.applyAll();
    const { machine } = leader;
    const jobs = machine.counts().ready + 1;
    const firstSlot = machine.appliedSlot;
    for (let job = 0; job < jobs; job += 1) {
      leader.receive(leader.takeEnds('w1'));
      machine.checkInvariants();
      await leader.applyAll();
    }
    expect(jobs).toBeGreaterThan(5);
    expect(machine.counts()).toMatchObject({ ready: 0, assigned: 0 });
    expect(machine.appliedSlot - firstSlot).toBe(jobs);
  });

  it('is refused if an urgent job arrives behind one whose key has no place left in a named limit', async () => {
    const leader = new RefillingLeader();
    leader.open('w1', { capacity: 2 });
    const settings = { queues: ['default', 'other'], maxRunning: 0, maxRunningPerKey: 1 };
    leader.receive({ type: 'setLimit', name: 'customer', settings });
    leader.submit(2);
    await leader.applyAll();
    leader.submit(1, { limitKey: 'a', priority: 1 });
    leader.submit(1, { limitKey: 'a', priority: 1, queue: 'other' });
    leader.submit(1, { limitKey: 'b' });
    await leader.applyAll();
    leader.submit(1, { limitKey: 'c', priority: 1, queue: 'other' });
    leader.receive(leader.takeEnds('w1', 2));
    await leader.applyAll();
    const { machine } = leader;
    const keys = machine.activeAttempts('w1').map(({ jobId }) => machine.job(jobId)?.spec.limitKey);
    expect(keys).toEqual(['a', 'c']);
  });

  it('one entry refills the slots of several workers and batches, although younger jobs arrive', async () => {
    const leader = await leaderWithBacklog(3);
    leader.open('w2', { capacity: 1 });
    await leader.applyAll();
    leader.receive(leader.takeEnds('w1', 2), leader.takeEnds('w2'));
    leader.submit(1, { queue: 'other' });
    leader.receive(leader.takeEnds('w1'));
    expect(await leader.applyEntry()).toHaveLength(4);
  });

  it.each([0, 2])(
    'keys take turns while several refills are in flight (maxRunningPerKey %i)',
    async (maxRunningPerKey) => {
      const leader = new RefillingLeader();
      leader.open('w1', { capacity: 3 });
      leader.setQueue('default', { fair: true, maxRunningPerKey });
      for (const limitKey of 'abcd') leader.submit(5, { limitKey });
      await leader.applyAll();
      leader.receive(leader.takeEnds('w1'));
      leader.receive(leader.takeEnds('w1'));
      let keys = '';
      for (let entry = 0; entry < 9; entry += 1) {
        leader.receive(leader.takeEnds('w1'));
        for (const jobId of await leader.applyEntry(1)) keys += leader.machine.job(jobId)?.spec.limitKey;
      }
      expect(keys).toBe('dabcdabcd');
    },
  );

  it("a Celery worker's queues take turns while several refills are in flight", async () => {
    const leader = new RefillingLeader();
    leader.open('w1', { capacity: 3, handlers: ['mail'], labels: { 'celery.queue/a': 'a' } });
    for (const queue of 'abcd') leader.submit(5, { queue, task: { kind: 'handler', handler: 'mail', payload: '' } });
    await leader.applyAll();
    leader.receive(leader.takeEnds('w1'));
    leader.receive(leader.takeEnds('w1'));
    let queues = '';
    for (let entry = 0; entry < 9; entry += 1) {
      leader.receive(leader.takeEnds('w1'));
      for (const jobId of await leader.applyEntry(1)) queues += leader.machine.job(jobId)?.spec.queue;
    }
    expect(queues).toBe('dabcdabcd');
  });

  it('a key that joins a fair queue ahead of the report in the log gets its turn', async () => {
    const leader = await leaderWithBacklog(2);
    leader.setQueue('default', { fair: true });
    await leader.applyAll();
    leader.submit(1, { limitKey: 'new' });
    leader.receive(leader.takeEnds('w1', 2));
    await leader.applyAll();
    expect(leader.machine.activeAttempts('w1').map(({ spec }) => spec.limitKey)).toEqual([undefined, 'new']);
  });

  it('an urgent job that is ahead of the report in the log gets the slot, and refills resume afterwards', async () => {
    const leader = await leaderWithBacklog(1);
    leader.submit(1, { priority: 1 });
    leader.receive(leader.takeEnds('w1'));
    await leader.applyAll();
    expect(leader.machine.activeAttempts('w1')).toMatchObject([{ spec: { priority: 1 } }]);
    leader.receive(leader.takeEnds('w1'));
    expect(await leader.applyEntry()).toHaveLength(1);
  });

  it('an urgent workflow step that the report itself creates gets the slot', async () => {
    const leader = await leaderWithBacklog(1);
    const job = aSpec({ priority: 1 });
    const steps = [
      { name: 'a', needs: {}, job },
      { name: 'b', needs: { a: 'finished' }, job },
    ];
    leader.submit(1, { task: { kind: 'workflow', steps } });
    for (const { name } of steps) {
      leader.receive(leader.takeEnds('w1'));
      await leader.applyAll();
      expect(leader.machine.activeAttempts('w1')).toMatchObject([{ part: { step: name } }]);
    }
  });

  it('jobs start in order when several refills in flight are refused', async () => {
    const leader = await leaderWithBacklog(3);
    const oldest = leader.machine.oldestReady('default')?.jobId;
    leader.submit(1, { priority: 1 });
    leader.receive(leader.takeEnds('w1'));
    leader.receive(leader.takeEnds('w1'));
    leader.receive(leader.takeEnds('w1'));
    expect(await leader.applyEntry(3)).toEqual([]);
    expect(leader.log).toHaveLength(1);
    expect((await leader.applyAll())[1]).toBe(oldest);
  });

  it('a batch that the log refuses leaves nothing reserved', async () => {
    const leader = await leaderWithBacklog(1);
    const oldest = leader.machine.oldestReady('default')?.jobId;
    const ends = leader.takeEnds('w1');
    leader.receive(ends);
    leader.proposals.refused(
      leader.log.splice(0).map(({ proposalId }) => proposalId),
      'overloaded',
    );
    leader.receive(ends);
    expect(await leader.applyAll()).toEqual([oldest]);
  });
});
