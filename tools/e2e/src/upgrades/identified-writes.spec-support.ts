import { randomUUID } from 'node:crypto';
import type { LocalCluster } from '../index.js';

const QUEUE = 'identified';
const SUBMISSION = { queue: QUEUE, handler: { handler: 'never-run' } };

/** A pause and a submission that were sent over HTTP with an identity, and that can be repeated. */
export class IdentifiedWrites {
  private readonly pauseId = randomUUID();
  private readonly submissionId = randomUUID();
  private jobId = '';

  private constructor(
    private readonly cluster: LocalCluster,
    private readonly stamp: string,
  ) {}

  /** Sends both writes, and then undoes the pause, so that a second effect of the pause would show. */
  static async send(cluster: LocalCluster): Promise<IdentifiedWrites> {
    const response = await fetch(`${cluster.httpOf('c1')}/v1/cluster/stamp`);
    const { stamp } = (await response.json()) as { stamp: string };
    const writes = new IdentifiedWrites(cluster, stamp);
    await writes.pause('c1');
    writes.jobId = (await writes.submit('c1')).jobId;
    expect(await cluster.client.queues.get(QUEUE)).toMatchObject({ paused: true });
    await cluster.client.queues.resume(QUEUE);
    return writes;
  }

  /** Repeats both writes at each coordinator. */
  async expectRepeatsToChangeNothing(): Promise<void> {
    for (const id of this.cluster.coordinatorIds()) {
      await this.pause(id);
      expect(await this.submit(id)).toMatchObject({ jobId: this.jobId, replayed: true });
      expect(await this.cluster.client.queues.get(QUEUE)).toMatchObject({ paused: false });
    }
  }

  private async pause(coordinatorId: string): Promise<void> {
    await this.post(coordinatorId, `/v1/queues/${QUEUE}:pause`, this.pauseId, {});
  }

  private async submit(coordinatorId: string): Promise<{ jobId: string }> {
    return (await this.post(coordinatorId, '/v1/jobs', this.submissionId, SUBMISSION)) as { jobId: string };
  }

  private async post(coordinatorId: string, path: string, writeId: string, body: object): Promise<unknown> {
    const response = await fetch(`${this.cluster.httpOf(coordinatorId)}${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'synod-write-id': writeId, 'synod-write-stamp': this.stamp },
      body: JSON.stringify(body),
    });
    const answer: unknown = await response.json();
    if (!response.ok) throw new Error(`${coordinatorId} has refused ${path}: ${JSON.stringify(answer)}`);
    return answer;
  }
}
