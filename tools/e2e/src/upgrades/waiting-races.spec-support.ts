import * as currentLibrary from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { earlierLibrary } from '../harness/earlier.js';
import type { LocalCluster } from '../index.js';
import { race } from './race.js';
import { submitUntilWaiting, withWorker } from './with-worker.js';

type Version = 'released' | 'current';

/** Jobs that a released worker has left waiting in a `select`: one for a worker of each version to finish. */
export class WaitingRaces {
  private constructor(
    private readonly cluster: LocalCluster,
    private readonly released: string,
    private readonly jobIds: Readonly<Record<Version, string>>,
  ) {}

  /** `released` is the folder that `earlierApps` has returned. */
  static async start(cluster: LocalCluster, released: string): Promise<WaitingRaces> {
    const library = earlierLibrary(released);
    const jobIds = await withWorker({ cluster, library }, [race(library)], async () => ({
      released: await submitUntilWaiting(cluster, 'race', 'select'),
      current: await submitUntilWaiting(cluster, 'race', 'select'),
    }));
    return new WaitingRaces(cluster, released, jobIds);
  }

  /** Sends the signal with the command line of this version, and lets a worker of this version finish the job. */
  async finish(version: Version): Promise<object> {
    const { cluster, released } = this;
    const jobId = this.jobIds[version];
    const { published: publishedBefore } = await cluster.client.get(jobId);
    const apps = version === 'released' ? { apps: released } : {};
    expect(await cluster.cli(['job', 'signal', `${jobId}.stop`], apps)).toMatchObject({ status: 0 });

    const library = version === 'released' ? earlierLibrary(released) : currentLibrary;
    const job = await withWorker({ cluster, library }, [race(library)], () =>
      cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS }),
    );
    const { callId, ...result } = currentLibrary.resultOf<{ callId: string }>(job);
    return { publishedBefore, result, callState: (await cluster.client.get(callId)).state };
  }
}
