import { Gate, untilPasses, type LocalCluster } from '../index.js';

/** Declares the tests of `synod limit` and `client.limits`. The cluster needs one agent with room for four jobs. */
export function testLimitCommands(clusterOf: () => LocalCluster): void {
  const synod = (line: string) => clusterOf().cli(line.split(' '));
  const succeeds = async (line: string) => {
    const result = await synod(line);
    expect(result).toMatchObject({ status: 0 });
    return result.stdout;
  };

  it('limit set changes only the settings that it is given, and reset keeps the queues', async () => {
    const { limits } = clusterOf().client;
    const settings = async () => (await limits.get('crm')).settings;
    const withoutQueues = await synod('limit set crm --max-running 1');
    expect(withoutQueues).toMatchObject({ status: 2, stderr: expect.stringContaining('--queues') as string });
    await succeeds('limit set crm --queues crm-out,crm-in --max-running 5 --rate 10/1s');
    await succeeds('limit set crm --max-running-per-key 2 --rate none');
    expect(await settings()).toEqual({ queues: ['crm-in', 'crm-out'], maxRunning: 5, maxRunningPerKey: 2 });
    expect(await synod('limit set crm --max-running 6 --if-revision 0')).toMatchObject({ status: 1 });
    await succeeds(`limit set crm --queues crm-in --if-revision ${(await limits.get('crm')).revision}`);
    expect(await succeeds('limit pause crm --for 1h')).toContain('limit crm is paused until');
    expect(await succeeds('limit list')).toMatch(/^crm +paused until .* crm-in +0 +0\/5 +2 a key$/m);

    await succeeds('limit reset crm');
    expect(await settings()).toEqual({ queues: ['crm-in'], maxRunning: 0, maxRunningPerKey: 0 });
    expect(await limits.get('crm')).toMatchObject({ pausedUntilMs: undefined });
    await limits.delete('crm');
    expect(await synod('limit show crm')).toMatchObject({ status: 3 });
  });

  it("the command line finds a customer's jobs in all queues of a limit, and names the limit that holds them", async () => {
    const { client, directory } = clusterOf();
    const gate = new Gate(directory);
    await client.limits.set('customer', { queues: ['letters', 'hooks'], maxRunningPerKey: 2 });
    await succeeds('limit set customer --key Acme --max-running 1');
    await succeeds('limit pause customer --key globex --reason unpaid');
    const jobIds = await client.submitMany([
      { queue: 'letters', limitKey: 'Acme', exec: gate.task },
      { queue: 'hooks', limitKey: 'Acme', exec: gate.task },
      { queue: 'hooks', limitKey: 'globex', exec: gate.task },
      { queue: 'hooks', exec: gate.task },
    ]);
    await untilPasses('one key is full, and one is paused', async () => {
      expect(await client.limits.keys('customer')).toMatchObject({
        busiest: [
          { limitKey: 'Acme', ready: 1, running: 1, blockedBy: 'keyFull' },
          { limitKey: 'globex', ready: 1, running: 0, blockedBy: 'keyPaused' },
        ],
        withoutKey: { ready: 0, running: 1 },
      });
    });
    const keys = await succeeds('limit keys customer');
    expect(keys).toMatch(/^Acme +1 +1 +\S+s +key full +1 at once +- +- +hooks 1, letters 1$/m);
    expect(keys).toMatch(/^\(no key\) +0 +1 /m);
    expect((await succeeds('limit keys customer --search acm')).match(/^\S+/gm)).toEqual(['KEY', 'Acme']);
    expect(await succeeds('queue keys hooks --search GLOB')).toMatch(/\nglobex .* limit customer: key paused .*\n$/);
    expect(await succeeds('queue show hooks')).toMatch(/^named limits: +customer/m);
    expect(await succeeds('queue list')).toMatch(/^hooks .* in limit customer$/m);
    expect(await succeeds('jobs --queue letters')).toMatch(/ QUEUE +KEY .*\n.* letters +Acme /);
    expect(await succeeds(`job show ${jobIds[0]}`)).toMatch(/^limit key: +Acme$/m);

    await succeeds('limit pause customer');
    expect(await succeeds('queue resume hooks')).toBe('queue hooks is resumed, but still paused by limit customer\n');
    expect(await succeeds('queue list')).toMatch(/^hooks +paused by limit customer /m);
    await succeeds('limit resume customer');
    expect(await succeeds('audit --subject queue')).toContain('resumed limit customer');

    expect(await synod('limit delete customer')).toMatchObject({ status: 1 });
    await succeeds('limit resume customer --key globex');
    gate.open();
    for (const jobId of jobIds) await client.wait(jobId);
    await succeeds('limit reset customer --key Acme');
    expect(await client.limits.getKey('customer', 'Acme')).toMatchObject({ limits: {}, revision: 0 });
    await client.limits.pauseKey('customer', 'globex');
    await succeeds('limit delete customer --force');
  });
}
