import { SynodClient } from '@synod/client';
import { Gate, untilPasses, type LocalCluster } from '../index.js';
import { patient } from './rolling-upgrade.spec-support.js';

const QUEUE = 'tiers';

/** Jobs that are held back by the settings of their limit keys: `acme` has a limit of its own, and `globex` is paused. */
export class ConfiguredKeys {
  private constructor(
    private readonly cluster: LocalCluster,
    private readonly gate: Gate,
    private readonly jobIds: readonly string[],
  ) {}

  /** Resolves when two of the three jobs of `acme` run. They keep running until `finish`. */
  static async start(cluster: LocalCluster): Promise<ConfiguredKeys> {
    const { client } = cluster;
    await client.queues.set(QUEUE, { maxRunningPerKey: 1 });
    await client.queues.setKey(QUEUE, 'acme', { maxRunning: 2 });
    await client.queues.pauseKey(QUEUE, 'globex', { reason: 'unpaid' });
    const gate = new Gate(cluster.directory);
    const jobIds: string[] = [];
    for (const limitKey of ['globex', 'acme', 'acme', 'acme']) {
      const { jobId } = await client.submit({ ...patient(gate.waitCommand), queue: QUEUE, limitKey });
      jobIds.push(jobId);
    }
    const keys = new ConfiguredKeys(cluster, gate, jobIds);
    await untilPasses('the jobs of acme to reach their limit', () => keys.expectHeld());
    return keys;
  }

  /** Checks that each coordinator shows both keys with their settings, and the jobs that those hold back. */
  async expectHeld(): Promise<void> {
    for (const id of this.cluster.coordinatorIds()) {
      const client = new SynodClient({ addresses: [this.cluster.addressOf(id)] });
      try {
        expect(await client.queues.getKey(QUEUE, 'acme')).toMatchObject({
          limits: { maxRunning: 2 },
          running: 2,
          ready: 1,
          blockedBy: 'keyFull',
        });
        expect(await client.queues.getKey(QUEUE, 'globex')).toMatchObject({
          pauseReason: 'unpaid',
          running: 0,
          ready: 1,
          blockedBy: 'keyPaused',
        });
      } finally {
        client.close();
      }
    }
  }

  /** Lets all jobs run to their end, and returns the state and the number of attempts of each. */
  async finish(): Promise<{ state: string; attempts: number }[]> {
    const { client } = this.cluster;
    this.gate.open();
    await client.queues.resumeKey(QUEUE, 'globex');
    const jobs = await Promise.all(this.jobIds.map((jobId) => client.wait(jobId)));
    return jobs.map(({ state, attempts }) => ({ state, attempts: attempts.length }));
  }
}
