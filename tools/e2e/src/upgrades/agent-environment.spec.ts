import { earlierApps, KEEP_JOBS, restartAgent } from '../harness/earlier.js';
import { LocalCluster } from '../index.js';

/** The last release whose guard passes its whole environment to jobs. */
const VERSION_0_8 = 'bb69ad56';
const PRINT = 'echo "[$SYNOD_SMTP] [$STORE_KEY] $PPID"';

const earlier = earlierApps(VERSION_0_8);

(earlier === undefined ? describe.skip : describe)('an agent that has taken over a guard of version 0.8', () => {
  let cluster: LocalCluster;
  let guardPid: string | undefined;

  async function printed(user = ''): Promise<string> {
    const { jobId } = await cluster.client.submit({ exec: { command: 'sh', args: ['-c', PRINT], user } });
    const { attempts } = await cluster.client.wait(jobId);
    return new TextDecoder().decode(attempts.at(-1)?.stdoutTail).trim();
  }

  beforeAll(async () => {
    const agentWrapper = ['env', 'SYNOD_SMTP=mail-password', 'STORE_KEY=store-password'];
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0, agentWrapper });
    cluster.apps = earlier;
    await cluster.startAgent('w1', KEEP_JOBS);
    guardPid = /^\[mail-password\] \[store-password\] (\d+)$/.exec(await printed())?.[1];
    await restartAgent(cluster, 'w1', undefined);
  });

  afterAll(() => cluster.stop());

  it("gives a job of its own user an empty value in place of a coordinator's option", async () => {
    expect(await printed()).toBe(`[] [store-password] ${guardPid}`);
  });

  (process.getuid?.() === 0 ? it : it.skip)('gives a job of another user none of its passwords', async () => {
    expect(await printed('nobody')).toBe(`[] [] ${guardPid}`);
  });
});
