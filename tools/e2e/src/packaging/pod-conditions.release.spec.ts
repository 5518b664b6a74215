import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createWorkDirectory } from '../harness/work-directory.js';
import { appMain, AppProcess, NamespaceNetwork, namespacesMissing, runToEnd, until, untilPasses } from '../index.js';

const MIB = 2 ** 20;
const POD = 'pod';
const PORTS = { c1: 7401, c2: 7402, c3: 7403 } as const;
/** Polls the URL in its argument without a pause, and prints the first answer that has the status 200. */
const FIRST_READY = `(async () => {
  for (;;) {
    const response = await fetch(process.argv[1]).catch(() => undefined);
    const text = await response?.text();
    if (response?.ok) return console.log(text);
  }
})()`;

const missing = namespacesMissing();
if (missing !== undefined) process.stderr.write(`skipped: the conditions of a pod: ${missing}\n`);

/** The memory controller's group of this process. With cgroup v2, a group with processes can't limit its children. */
const ownGroup = /^\d+:memory:(.*)$/m.exec(missing === undefined ? readFileSync('/proc/self/cgroup', 'utf8') : '')?.[1];
const parentGroup = `/sys/fs/cgroup/memory${ownGroup}`;

(missing === undefined ? describe : describe.skip)('a cluster with the addresses and limits of pods', () => {
  const directory = createWorkDirectory('synod-pod-');
  const group = join(parentGroup, `synod-pod-${process.pid}`);
  const processes = new Map<string, AppProcess>();
  let network: NamespaceNetwork;

  async function start(app: 'coordinator' | 'worker-agent', id: string, args: string[], wrapper: string[] = []) {
    const all = [`--id=${id}`, `--data=${join(directory, id)}`, '--insecure', ...args];
    const started = new AppProcess(app, id, all, join(directory, `${id}.log`), [...network.onHost(POD), ...wrapper]);
    processes.set(id, started);
    await started.ready();
  }

  function startCoordinator(id: keyof typeof PORTS): Promise<void> {
    const members = Object.entries(PORTS).map(([member, port]) => `${member}=[::1]:${port}`);
    return start('coordinator', id, [
      `--listen=[::]:${PORTS[id]}`,
      `--advertise=[::1]:${PORTS[id]}`,
      `--initial-members=${members.join()}`,
      '--access=open',
    ]);
  }

  async function node(...args: string[]): Promise<string> {
    const [command = '', ...prefix] = network.onHost(POD);
    const { status, stdout, stderr } = await runToEnd(command, [...prefix, process.execPath, ...args]);
    if (status !== 0) throw new Error(`${args.join(' ')} ended with status ${status}: ${stderr}`);
    return stdout.trim();
  }

  const synod = (...args: string[]) => node(appMain('cli'), '--address=[::1]:7401', ...args);

  async function appliedSlotWhenReady(httpPort: number): Promise<number> {
    const health = await node('-e', FIRST_READY, `http://[::1]:${httpPort}/readyz`);
    return Number(/applied through slot (\d+)/.exec(health)?.[1]);
  }

  async function attemptsOf(jobId: string): Promise<{ state: string }[]> {
    const job = await synod('job', 'show', jobId, '--output=json');
    return (JSON.parse(job) as { attempts: { state: string }[] }).attempts;
  }

  beforeAll(async () => {
    network = await NamespaceNetwork.open(0, [POD]);
    await Promise.all([startCoordinator('c1'), startCoordinator('c2'), startCoordinator('c3')]);
  });
  afterAll(async () => {
    network.killAllOn(POD);
    await network.close();
    if (existsSync(group)) await untilPasses('an empty control group', () => rmdirSync(group));
  });

  it('coordinators that listen on [::] become ready together, and serve both IPv6 and IPv4', async () => {
    for (const port of Object.values(PORTS)) expect(await appliedSlotWhenReady(port + 100)).toBeGreaterThanOrEqual(0);
    await start('worker-agent', 'w1', ['--coordinators=[::1]:7401,[::1]:7402']);
    expect(await synod('run', '--', 'echo', 'six')).toBe('six');
    expect(await node(appMain('cli'), '--address=127.0.0.1:7402', 'run', '--', 'echo', 'four')).toBe('four');
    expect(await node('-e', FIRST_READY, 'http://127.0.0.1:7503/readyz')).toContain('"status":"ok"');
    expect(await synod('cluster', 'status')).toContain('[::1]:7403');
    await processes.get('w1')?.end('SIGTERM');
  });

  it('a restarted coordinator is ready only when it has applied the entries that it missed', async () => {
    await processes.get('c3')?.end('SIGTERM');
    const submit = `(async () => {
      const body = JSON.stringify({ queue: 'unserved', handler: { handler: 'unserved' } });
      for (let count = 0; count < 50; count += 1) {
        const headers = { 'content-type': 'application/json' };
        const response = await fetch('http://[::1]:7501/v1/jobs', { method: 'POST', headers, body });
        const text = await response.text();
        if (!response.ok) throw new Error(text);
      }
    })()`;
    await node('-e', submit);
    const missedSlot = await appliedSlotWhenReady(7501);
    const [readySlot] = await Promise.all([appliedSlotWhenReady(7503), startCoordinator('c3')]);
    expect(missedSlot).toBeGreaterThanOrEqual(50);
    expect(readySlot).toBeGreaterThanOrEqual(missedSlot);
  });

  (existsSync(parentGroup) ? it : it.skip)(
    'an agent offers its share of its group’s memory, and a job that fills it fails alone',
    async () => {
      mkdirSync(group);
      writeFileSync(join(group, 'memory.limit_in_bytes'), String(1_024 * MIB));
      const inGroup = ['sh', '-ec', 'echo $$ > "$0/cgroup.procs"; exec "$@"', group];
      await start('worker-agent', 'w2', ['--coordinators=[::1]:7401', '--max-memory-percent=50'], inGroup);
      expect(await synod('worker', 'list', '--output=json')).toContain(String((512 - 128) * MIB));

      const gate = join(directory, 'gate');
      const neighbour = await synod('submit', '--', 'sh', '-c', `until test -e ${gate}; do sleep 0.1; done`);
      await until('the neighbour', async () => (await attemptsOf(neighbour)).find(({ state }) => state === 'running'));
      // The job stays below the group's limit, so the outcome doesn't depend on how fast the guard reacts.
      const fill = `const kept = Buffer.alloc(${600 * MIB}, 1); setInterval(() => kept, 1000)`;
      const large = await synod('submit', '--', process.execPath, '-e', fill);
      await untilPasses('the large job to fail', async () => {
        expect(await attemptsOf(large)).toMatchObject([{ state: 'failed' }]);
      });
      await expect(synod('job', 'wait', large)).rejects.toThrow('was ended by SIGKILL: out of memory');

      writeFileSync(gate, '');
      await synod('job', 'wait', neighbour);
      expect(await attemptsOf(neighbour)).toMatchObject([{ state: 'succeeded' }]);
    },
  );
});
