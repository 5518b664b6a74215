import { randomBytes } from 'node:crypto';
import { SynodClient, SynodClientError } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';
import { MemoryGroup, ownMemoryGroup } from '../harness/memory-groups.js';
import { LocalCluster, until } from '../index.js';

const IDS = ['c1', 'c2', 'c3'];
const SUBMITTERS = 6;

const parentGroup = ownMemoryGroup();
if (parentGroup === undefined) process.stderr.write('skipped: memory limits: needs a writable memory cgroup (v1)\n');
const describeWithCgroups = parentGroup === undefined ? describe.skip : describe;

// The texts are random, because a cluster stores equal ones only once.
const aPayloadJob = (): JobSpec => ({ handler: { handler: 'unserved', payload: randomBytes(PAYLOAD_MAX_BYTES) } });

function aWorkflow(): JobSpec {
  const steps = Array.from({ length: 100 }, (_none, index) => ({
    name: `step${index}`,
    job: { exec: { command: 'echo', args: [randomBytes(4_000).toString('hex')] } },
  }));
  return { workflow: { steps } };
}

describeWithCgroups('a cluster of three coordinators with 1 GiB of memory each', () => {
  const groups = new Map<string, MemoryGroup>();
  let cluster: LocalCluster;

  beforeAll(async () => {
    for (const id of IDS) groups.set(id, new MemoryGroup(parentGroup ?? '', 2 ** 30));
    const coordinatorWrapper = (id: string) => groups.get(id)?.wrapper ?? [];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorWrapper });
  });

  afterAll(async () => {
    await cluster.stop();
    for (const group of groups.values()) group.remove();
  });

  const stopped = (): string[] => IDS.filter((id) => !cluster.process(id).isRunning);

  /** Submits jobs to one coordinator until it has no room, and returns that refusal. */
  async function submitUntilRefused(id: string, nextSpec: () => JobSpec): Promise<string> {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)], deadlineMs: 3_000 });
    try {
      while (stopped().length === 0) {
        try {
          await client.submit(nextSpec());
        } catch (error) {
          if (!(error instanceof SynodClientError) || error.facts.code === 'invalidArgument') throw error;
          // Any other error comes from the overload, and the flood goes on.
          if (error.facts.reason === 'TOO_MANY_JOBS') return error.message;
        }
      }
      return `${stopped().join()} stopped`;
    } finally {
      client.close();
    }
  }

  it('refuses endless workflows and large payloads before a coordinator runs out of memory', async () => {
    const floods = Array.from({ length: SUBMITTERS }, (_none, index) =>
      submitUntilRefused(IDS[index % IDS.length] ?? '', index % 2 === 0 ? aWorkflow : aPayloadJob),
    );
    for (const refusal of await Promise.all(floods)) expect(refusal).toMatch(/(memory|heap) of coordinator c\d allows/);
    expect((await cluster.status()).backlog?.warnings).toEqual([
      expect.stringMatching(/the backlog is at \d+% of the/),
    ]);
    expect(stopped()).toEqual([]);
  });

  it('restarts a coordinator while it is full', async () => {
    await cluster.process('c2').end('SIGKILL');
    await cluster.startCoordinator('c2');
    await cluster.allHealthy();
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  it('cancels jobs while it is full, and then accepts new ones', async () => {
    await until('an empty backlog', async () => {
      await cluster.client.bulk.cancel({ filter: { states: ['waiting', 'ready', 'running'] } });
      return (await cluster.status()).backlog?.jobs === 0 ? true : undefined;
    });
    await cluster.client.submit(aWorkflow());
    expect(stopped()).toEqual([]);
  });
});
