import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodWorker, type SynodWorkerOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { untilPasses, type LocalCluster } from '../index.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

export interface BlockingTestbed {
  readonly cluster: LocalCluster;
  /** The shell command that starts `programs/blocking-worker.ts`. */
  readonly command: string;
  readonly credentials?: Pick<SynodWorkerOptions, 'security' | 'token'>;
}

/**
 * Tests what the next job of a unique key does while its cancelled predecessor blocks the event loop. The block goes on
 * for `blockMs` after the predecessor's attempt was reported.
 */
export function testBlockedPredecessor(testbed: () => BlockingTestbed, blockMs: number): void {
  let blocking: WorkerProcess | undefined;
  const workers: SynodWorker[] = [];

  afterEach(async () => {
    await blocking?.kill();
    await Promise.all(workers.splice(0).map((worker) => worker.stop({ graceMs: 0 })));
  });

  async function startFreeWorker(workerId: string): Promise<void> {
    const { cluster, credentials } = testbed();
    const worker = new SynodWorker({
      ...credentials,
      addresses: cluster.addresses,
      workerId,
      handlers: { next: () => 1 },
    });
    workers.push(worker);
    await worker.start();
  }

  /** Returns once the predecessor has been cancelled, and its handler has gone on blocking for `blockMs`. */
  async function cancelBlockedJob() {
    const { cluster, command } = testbed();
    const { client, addresses, directory } = cluster;
    const workerId = randomUUID();
    const files = [join(directory, `${workerId}-unblock`), join(directory, `${workerId}-return`)] as const;
    blocking = new WorkerProcess({ command, workerId, addresses, logFile: join(directory, 'logs', `${workerId}.log`) });
    await Promise.all([blocking.untilRegistered(client), startFreeWorker(`${workerId}-free`)]);
    const key = { uniqueKey: workerId, onDuplicate: 'cancel', killGraceMs: 100, lostAfterMs: HANG_LIMIT_MS } as const;
    const old = await client.submit({ handler: { handler: 'blockAndWait', json: files }, ...key });
    await untilPasses('the block', async () => expect((await client.worker(workerId)).scheduling).toBe('draining'));
    const next = await client.submit({ handler: { handler: 'next' }, ...key });
    expect((await client.wait(old.jobId, { timeoutMs: HANG_LIMIT_MS })).state).toBe('cancelled');
    const timer = await client.submit({ handler: { handler: 'next' }, delayMs: blockMs });
    await client.wait(timer.jobId, { timeoutMs: blockMs + HANG_LIMIT_MS });
    expect(await client.get(next.jobId)).toMatchObject({ state: 'waiting', waitReason: 'stoppedHandler' });
    return { client, workerId, files, oldId: old.jobId, nextId: next.jobId };
  }

  it('the successor of a cancelled handler waits while that blocks, and afterwards until it has returned', async () => {
    const { client, workerId, files, oldId, nextId } = await cancelBlockedJob();
    writeFileSync(files[0], '');
    await untilPasses('the main thread to take over', async () => {
      expect((await client.worker(workerId)).scheduling).toBe('active');
    });
    expect(await client.get(nextId)).toMatchObject({ state: 'waiting', waitReason: 'stoppedHandler' });
    writeFileSync(files[1], '');
    expect((await client.wait(nextId, { timeoutMs: HANG_LIMIT_MS })).state).toBe('succeeded');
    expect((await client.get(oldId)).overtakenBy).toBeUndefined();
  });

  it('a cancelled job names its successor in overtakenBy if its blocked worker is lost', async () => {
    const { client, workerId, oldId, nextId } = await cancelBlockedJob();
    await blocking?.kill();
    // A new process with the same id ends the wait as a loss does, but without the time that a loss takes.
    await startFreeWorker(workerId);
    expect((await client.wait(nextId, { timeoutMs: HANG_LIMIT_MS })).state).toBe('succeeded');
    expect((await client.get(oldId)).overtakenBy).toBe(nextId);
  });
}
