import { writeFileSync } from 'node:fs';
import { Gate, untilPasses, type LocalCluster } from '../index.js';

const TRUE = { command: 'true' };

/** Declares the tests of single keys' limits and pauses. The cluster needs one agent with room for four jobs. */
export function testQueueKeys(clusterOf: () => LocalCluster): void {
  const synod = (line: string) => clusterOf().cli(line.split(' '));
  const succeeds = async (line: string) => {
    const result = await synod(line);
    expect(result).toMatchObject({ status: 0 });
    return result.stdout;
  };
  const refusal = async (line: string) => {
    const { status, stdout, stderr } = await synod(line);
    expect(status).not.toBe(0);
    return stdout + stderr;
  };

  it("a key's own limit is higher or lower than the queue's, until the key is reset", async () => {
    const { client, directory } = clusterOf();
    const gate = new Gate(directory);
    await client.queues.set('tiers', { maxRunningPerKey: 2 });
    await succeeds('queue set tiers --key gold --max-running 3');
    await succeeds('queue set tiers --key gold --rate 100/1s');
    await client.queues.setKey('tiers', 'free', { maxRunning: 1 });
    const keys = ['free', 'free', 'gold', 'gold', 'gold', 'gold'];
    const jobIds = await client.submitMany(keys.map((limitKey) => ({ queue: 'tiers', limitKey, exec: gate.task })));
    await untilPasses('both keys are full', async () => {
      expect((await client.queues.keys('tiers')).busiest).toMatchObject([
        { limitKey: 'gold', ready: 1, running: 3, blockedBy: 'keyFull' },
        { limitKey: 'free', ready: 1, running: 1, blockedBy: 'keyFull' },
      ]);
    });
    expect(await succeeds('queue keys tiers')).toMatch(/^gold +1 +3 +\S+s +key full +3 at once; 100\/1s +- +-$/m);
    await expect(client.queues.setKey('tiers', 'gold', {}, { ifRevision: 0 })).rejects.toMatchObject({
      code: 'aborted',
    });

    await succeeds('queue reset tiers --key free');
    await client.bulk.cancel({ jobIds: jobIds.slice(2) });
    await untilPasses("the queue's limit applies", async () => {
      expect(await client.queues.getKey('tiers', 'free')).toMatchObject({ limits: {}, revision: 0, running: 2 });
    });
    gate.open();
    for (const jobId of jobIds) await client.wait(jobId);
  });

  it("a key's pause holds back only its jobs, is named by `explain`, and can end by itself", async () => {
    const { client } = clusterOf();
    await client.queues.set('calls', { maxRunningPerKey: 1 });
    expect(await succeeds('queue pause calls --key acme --for 1h --reason 429')).toContain('is paused until');
    const [paused = '', other = ''] = await client.submitMany(
      ['acme', 'globex'].map((limitKey) => ({ queue: 'calls', limitKey, exec: TRUE })),
    );
    expect(await client.wait(other)).toMatchObject({ state: 'succeeded' });
    const { pausedUntilMs } = await client.queues.getKey('calls', 'acme');
    expect((await client.explain(paused)).hindrances).toMatchObject([{ code: 'keyPaused', untilMs: pausedUntilMs }]);
    expect(await succeeds(`job explain ${paused}`)).toMatch(/acme is paused: 429.*queue resume calls --key acme/s);
    await succeeds('queue resume calls --key acme');
    expect(await client.wait(paused)).toMatchObject({ state: 'succeeded' });

    await client.queues.pauseKey('calls', 'acme', { forMs: 300 });
    const { jobId } = await client.submit({ queue: 'calls', limitKey: 'acme', exec: TRUE });
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    expect(await client.queues.keys('calls')).toEqual({
      busiest: [],
      configured: [],
      withoutKey: { ready: 0, running: 0 },
      partial: false,
    });
  });

  it('the library lists more keys with settings than one page holds', async () => {
    const { queues } = clusterOf().client;
    await queues.set('many', { maxRunningPerKey: 1 });
    const keys = Array.from({ length: 1_001 }, (_, index) => `customer ${index}`);
    await Promise.all(keys.map((key) => queues.pauseKey('many', key)));
    expect((await queues.keys('many')).configured.map(({ limitKey }) => limitKey)).toEqual(keys.sort());
  });

  it('a queue without a limit per key refuses the settings of a key, and names the command that it needs', async () => {
    expect(await refusal('queue pause plain --key acme')).toContain('synod queue set plain --max-running-per-key');
  });

  it("the settings of keys stay out of definitions, and keep a plan from removing the queue's limit per key", async () => {
    const { queues } = clusterOf().client;
    const file = clusterOf().dataOf('plans.yaml');
    const write = (settings: string) => writeFileSync(file, `queues: { ${settings} }`);
    write('plans: { maxRunningPerKey: 2 }');
    await succeeds(`apply ${file} --set plans`);
    const before = { queue: await queues.get('plans'), exported: await succeeds('cluster export') };
    await queues.setKey('plans', 'acme', { maxRunning: 5 });
    await queues.pauseKey('plans', 'globex');
    const keys = await queues.keys('plans');
    expect(keys.configured).toMatchObject([{ limits: { maxRunning: 5 } }, { paused: true }]);
    expect({ queue: await queues.get('plans'), exported: await succeeds('cluster export') }).toEqual(before);
    expect(await succeeds(`diff ${file} --set plans`)).toBe('');
    write('plans: { maxRunningPerKey: 3 }');
    await succeeds(`apply ${file} --set plans --prune`);

    const mustKeep = 'must keep maxRunningPerKey';
    write('added: { maxRunning: 1 }, plans: { maxRunning: 3 }');
    expect(await refusal(`apply ${file} --set plans`)).toContain(mustKeep);
    write('added: { maxRunning: 1 }');
    expect(await refusal(`apply ${file} --set plans --prune`)).toContain(mustKeep);
    await expect(queues.get('added')).rejects.toMatchObject({ code: 'notFound' });
    await expect(queues.reset('plans')).rejects.toThrow(mustKeep);
    expect(await queues.keys('plans')).toEqual(keys);
  });

  it('over HTTP, neither a misplaced key nor an empty one changes the whole queue', async () => {
    const { queues } = clusterOf().client;
    await queues.set('whole', { maxRunningPerKey: 1 });
    await queues.pause('whole', { reason: 'stays' });
    const before = await queues.get('whole');
    const limitKey = 'acme';
    const requests: [method: string, path: string, body?: object][] = [
      ['POST', ':pause', { limitKey }],
      ['POST', ':pause?limitKey=acme'],
      ['POST', ':resume', { limitKey }],
      ['POST', ':resume?limitKey=acme'],
      ['PUT', '', { limitKey, settings: { maxRunning: 1 } }],
      ['PUT', '?limitKey=acme', { settings: { maxRunning: 1 } }],
      ['DELETE', '', { limitKey }],
      ['DELETE', '?limitKey=acme'],
      ['GET', '/key'],
      ['PUT', '/key', { limitKey: '', limits: { maxRunning: 1 } }],
      ['POST', '/key:pause', {}],
      ['POST', '/key:resume', { limitKey: '' }],
      ['DELETE', '/key?limitKey='],
    ];
    for (const [method, path, body] of requests) {
      const response = await fetch(`${clusterOf().httpOf('c1')}/v1/queues/whole${path}`, {
        method,
        ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
      });
      const problem: unknown = await response.json();
      expect({ method, path, problem }).toMatchObject({
        method,
        path,
        problem: { status: 400, detail: expect.stringContaining('limitKey') as string },
      });
    }
    expect(await queues.get('whole')).toEqual(before);
  });
}
