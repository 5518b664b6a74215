import { SynodClient, SynodWorker } from '@synod/client';
import { untilPasses } from '../harness/until.js';
import { LocalCluster } from '../index.js';

const JOB = { handler: { handler: 'short' } };

// An event's cursor is opaque to users. It encodes a version, the slot of the event's log entry, and an index.
const cursorAt = (slot: number) => Buffer.from(`1-${slot}-0`).toString('base64url');
const slotOf = (cursor: string) => Number(Buffer.from(cursor, 'base64url').toString().split('-')[1]);

describe('a short job', () => {
  let cluster: LocalCluster;
  let worker: SynodWorker | undefined;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
    worker = new SynodWorker({ addresses: cluster.addresses, capacity: 10, handlers: { short: () => 1 } });
    await worker.start();
  });
  afterAll(async () => {
    await worker?.stop();
    await cluster.stop();
  });

  /** Runs a job through one coordinator, and returns the types of its events in each log entry that changed it. */
  async function entriesOfJobAt(coordinatorId: string): Promise<string[][]> {
    const client = new SynodClient({ addresses: [cluster.addressOf(coordinatorId)] });
    try {
      const { members } = await cluster.status();
      const before = cursorAt(Math.max(...members.map(({ appliedSlot }) => appliedSlot)));
      const { jobId } = await client.submit(JOB);
      const typesBySlot = new Map<number, string[]>();
      for await (const { cursor, type } of client.watchEvents({ jobIds: [jobId], cursor: before })) {
        const slot = slotOf(cursor);
        typesBySlot.set(slot, [...(typesBySlot.get(slot) ?? []), type]);
        if (type === 'jobFinished') break;
      }
      return [...typesBySlot.values()];
    } finally {
      client.close();
    }
  }

  it.each(['c1', 'c2', 'c3'])('takes two log entries when it is submitted alone to %s', async (coordinatorId) => {
    // No job can start at once while the worker's heartbeat is overdue. If a stalled machine causes that, try another.
    await untilPasses('a job to take two entries', async () => {
      expect(await entriesOfJobAt(coordinatorId)).toEqual([
        ['jobSubmitted', 'attemptAssigned'],
        ['attemptStarted', 'attemptFinished', 'jobFinished'],
      ]);
    });
  });

  it.each([
    ['c1', {}],
    ['c2', { fair: true }],
    ['c3', { maxRunning: 1, maxRunningPerKey: 1 }],
  ])(
    'in a backlog is assigned by the entry that ends the job before it (worker at %s, queue %j)',
    async (name, settings) => {
      const addresses = [cluster.addressOf(name)];
      const client = new SynodClient({ addresses });
      const small = new SynodWorker({ addresses, capacity: 1, handlers: { [name]: () => 1 } });
      const jobs = ['a', 'a', 'a', 'b', 'b'].map((limitKey) => ({ handler: { handler: name }, queue: name, limitKey }));
      try {
        await client.queues.set(name, settings);
        await small.start();
        await untilPasses('a backlog to take one entry for each job', async () => {
          const { members } = await cluster.status();
          const before = cursorAt(Math.max(...members.map(({ appliedSlot }) => appliedSlot)));
          const jobIds = await client.submitMany(jobs);
          const assignedIn: number[] = [];
          const finishedIn: number[] = [];
          for await (const { cursor, type } of client.watchEvents({ jobIds, cursor: before })) {
            if (type === 'attemptAssigned') assignedIn.push(slotOf(cursor));
            if (type === 'jobFinished') finishedIn.push(slotOf(cursor));
            if (finishedIn.length === jobs.length) break;
          }
          expect(assignedIn.slice(1)).toEqual(finishedIn.slice(0, -1));
        });
      } finally {
        await small.stop();
        client.close();
      }
    },
  );
});
