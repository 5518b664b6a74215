// One guest plays a coordinator and an agent. What needs several hosts is in packaging/deployment.release.spec.ts:
// joining coordinators, the rolling restart, a new authority and recovery. Each test can also run alone.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_RELEASE } from '@synod/testkit';
import { ROOT } from '../harness/processes.js';
import { outputOf } from './guest.js';
import { SHOP_WORKER, shopFiles, startShopWorker } from './shop-worker.js';
import { AGENT, blocksOf, COORDINATOR, debIn, SynodHost } from './synod-host.js';

const { version: VERSION } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
const DEB = debIn(join(ROOT, 'dist/packages'), VERSION);
const REGISTRY = 'synod-registry';

/** A lease that outlasts a restart on any machine. */
const LONG_LEASE = { lostAfterMs: 3_600_000 };
const MEMORY_LIMIT = { memoryMaxBytes: 32 * 2 ** 20 };
const MEMORY_NOTE = "a process was killed at the job's memory limit of 32 MiB";
/** `tail` keeps a whole line in memory, and this line never ends. */
const EXHAUST_MEMORY = 'tail /dev/zero';
const ENTER_OWN_GROUP = 'cd "/sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)"';
const FAILED_AT_ONCE = { state: 'failed', attempts: [{ state: 'failed' }] };
const SUCCEEDED_AT_ONCE = { state: 'succeeded', attempts: [{ state: 'succeeded' }] };

const shell = (script: string, limits?: object) => ({ exec: { command: 'sh', args: ['-c', script], limits } });
/** A job whose first attempt runs `script`, and whose later attempts succeed at once. */
const onFirstAttempt = (script: string) => shell(`[ "$SYNOD_ATTEMPT" = 1 ] || exit 0; ${script}`);

const stopsBefore = (first: string, second: string) => new RegExp(`Stopped ${first}.*Stopping ${second}`, 's');

/** Reboots under a running command, which must get its time to stop. Returns what systemd logged before the reboot. */
async function expectRebootToLoseNothing(host: SynodHost): Promise<string> {
  const jobId = await host.startJob(
    onFirstAttempt('trap "sleep 2; exit 7" TERM; echo started; while :; do sleep 1; done'),
  );
  await host.guest.reboot();
  await host.untilReady(AGENT);
  expect(await host.finished(jobId)).toMatchObject({
    lostAttempts: 0,
    drainedAttempts: 1,
    attempts: [{ message: 'its agent stopped', exitCode: 7 }, { state: 'succeeded' }],
  });
  const journal = await host.guest.run('journalctl --boot -1 --output cat _PID=1');
  expect(journal).not.toContain("Failed with result 'timeout'");
  return journal;
}

/** Checks that a job runs through `disturb` in one attempt, and that its memory limit still holds afterwards. */
async function expectJobToOutlive(host: SynodHost, disturb: () => Promise<void>): Promise<string> {
  const script = `echo started; cat /run/gate; ${EXHAUST_MEMORY}; echo $?; ${ENTER_OWN_GROUP}; cat memory.max`;
  await host.guest.run('rm -f /run/gate; mkfifo /run/gate');
  const jobId = await host.startJob({ ...shell(script, MEMORY_LIMIT), ...LONG_LEASE });
  await disturb();
  await host.guest.run('echo continued | timeout 60 tee /run/gate');
  expect(await host.finished(jobId)).toMatchObject(FAILED_AT_ONCE);
  const stdout = await host.get(`/v1/jobs/${jobId}/logs?stream=stdout`);
  expect(stdout).toBe(`started\ncontinued\n137\n${String(MEMORY_LIMIT.memoryMaxBytes)}\n`);
  return jobId;
}

describe('a Debian host that was set up as the manual says', () => {
  let host: SynodHost;
  let firstOutput: string;
  const run = (script: string) => host.guest.run(script);

  beforeAll(async () => {
    host = await SynodHost.start({ [debIn('/root', VERSION)]: DEB, ...(await shopFiles()) });
    firstOutput = await host.deploy();
  });
  afterAll(() => host.close());

  it("runs the manual's first job, registers in Consul, and keeps the agent's key from jobs", async () => {
    expect(firstOutput).toBe('hello from a\n');
    await host.guest.until('consul catalog services | grep -cx -e synod-coordinator -e synod-worker | grep -x 2');
    const jobId = await host.submit(shell('test "$(id -un)" = synod-agent && test ! -x /etc/synod/worker-agent'));
    expect(await host.finished(jobId)).toMatchObject(SUCCEEDED_AT_ONCE);
    expect(await run(`ps -o user= ${await host.pidOf(COORDINATOR)}`)).toBe('synod\n');
  });

  it('renews the certificates of both services without restarting them', async () => {
    const pids = [await host.pidOf(COORDINATOR), await host.pidOf(AGENT)];
    const [block] = blocksOf('deployment.md', 'Renew certificates');
    const onThisHost = (block?.text ?? '').replace(/ [a-e]( [a-e])+;/g, ' a;');
    await run(`ssh() { bash -c "\${*:2}"; }\n${onThisHost}`);
    for (const unit of [COORDINATOR, AGENT]) await host.untilLogged(unit, 'new TLS files are in use');
    expect([await host.pidOf(COORDINATOR), await host.pidOf(AGENT)]).toEqual(pids);
  });

  it('keeps its jobs in a power cut, says that the host restarted, and removes the temporary folder', async () => {
    // Only what was set up before the jobs is flushed for certain.
    await run('sync');
    const script = 'echo data > file; sync file; echo started; exec sleep infinity';
    const running = await host.startJob({ ...onFirstAttempt(script), ...LONG_LEASE });
    expect(await run('cat /var/tmp/synod-job-*/work/file')).toBe('data\n');
    const acknowledged = await host.submit({ ...shell('true'), ...LONG_LEASE });
    await host.guest.cutPower();
    await host.guest.boot();
    await host.untilReady(AGENT);

    expect(await host.finished(running)).toMatchObject({
      lostAttempts: 1,
      attempts: [{ state: 'lost', message: 'its host restarted' }, { state: 'succeeded' }],
    });
    expect(await host.finished(acknowledged)).toMatchObject({ state: 'succeeded' });
    expect(await run('find /var/tmp /var/lib/synod-agent -name "synod-job-*" -o -name file')).toBe('');
  });

  // The Python worker is not installed yet. Its unit would keep the coordinator running for the agent too.
  it('loses no attempt in an orderly reboot, because the agent stops before the coordinator', async () => {
    const shutdown = await expectRebootToLoseNothing(host);
    expect(shutdown).toMatch(stopsBefore(AGENT, COORDINATOR));
    expect(shutdown).toMatch(stopsBefore(COORDINATOR, 'consul'));
  });

  describe('with limits under control groups v2', () => {
    beforeAll(() => host.enableLimits());

    it.each([
      { victim: 'the command', script: `exec ${EXHAUST_MEMORY}` },
      { victim: 'one process of a pipeline', script: `${EXHAUST_MEMORY} | cat` },
    ])('fails a job, and names the memory limit in its message and log, when it kills $victim', async ({ script }) => {
      const jobId = await host.submit(shell(script, MEMORY_LIMIT));
      const job = await host.finished(jobId);
      expect(job).toMatchObject(FAILED_AT_ONCE);
      expect(job.attempts[0]?.message).toContain(MEMORY_NOTE);
      expect(await host.get(`/v1/jobs/${jobId}/logs?stream=stderr`)).toContain(MEMORY_NOTE);
    });

    it('throttles a job at its limit of CPU, and says nothing of a memory limit that killed nothing', async () => {
      const script = `${ENTER_OWN_GROUP}; until grep -q '^nr_throttled [1-9]' cpu.stat; do :; done; cat cpu.max`;
      const jobId = await host.submit(shell(script, { cpuMaxPercent: 10, ...MEMORY_LIMIT }));
      expect(await host.finished(jobId)).toMatchObject({ attempts: [{ state: 'succeeded', message: '' }] });
      expect(await host.get(`/v1/jobs/${jobId}/logs`)).toBe('10000 100000\n');
    });

    it('refuses a job the processes beyond its limit', async () => {
      const jobId = await host.submit(shell('for n in 2 3 4 5; do sleep infinity & echo $n; done', { pidsMax: 3 }));
      expect(await host.finished(jobId)).toMatchObject({ state: 'failed' });
      expect(await host.get(`/v1/jobs/${jobId}/logs?stream=stdout`)).toBe('2\n3\n');
    });

    it('keeps a job and its limit while systemd restarts the agent, on request and after a crash', async () => {
      const jobId = await expectJobToOutlive(host, async () => {
        await host.restart(AGENT);
        await host.crash(AGENT);
      });
      expect((await host.finished(jobId)).attempts[0]?.message).toContain(MEMORY_NOTE);
    });

    describe("and the Python worker's unit", () => {
      const task = (name: string, json = {}) => ({ handler: { handler: `tasks.${name}`, json } });

      beforeAll(() => startShopWorker(host));
      afterAll(() => run(`systemctl disable --now ${SHOP_WORKER}`));

      it('lets a handler finish during a shutdown, and hands a command back in spite of on-stop: keep', async () => {
        const handler = await host.startJob(task('outlast_agent'));
        const shutdown = await expectRebootToLoseNothing(host);
        expect(await host.finished(handler)).toMatchObject(SUCCEEDED_AT_ONCE);
        expect(shutdown).toMatch(stopsBefore(SHOP_WORKER, COORDINATOR));
      });

      it('keeps the Python worker running when the kernel kills a handler for lack of memory', async () => {
        const allocate = async (mebibytes: number) => host.finished(await host.submit(task('allocate', { mebibytes })));
        await run(`systemctl set-property --runtime ${SHOP_WORKER} MemoryMax=200M`);
        const pid = await host.pidOf(SHOP_WORKER);
        expect(await allocate(400)).toMatchObject({ state: 'failed', attempts: [{ errorType: 'ProcessCrashed' }] });
        expect(await allocate(1)).toMatchObject(SUCCEEDED_AT_ONCE);
        expect(await host.pidOf(SHOP_WORKER)).toBe(pid);
      });
    });
  });

  it('restarts a coordinator that has crashed, which can write a backup from inside its sandbox', async () => {
    const [configureBackups] = blocksOf('disaster.md', 'Backup');
    await run(configureBackups?.text ?? '');
    await host.crash(COORDINATOR);
    expect(await host.guest.until('stat --format %U /backups/*.backup')).toBe('synod');
  });

  it('runs a registry, and stops all three services when the package is purged, but keeps their data', async () => {
    await run('synod setup join "$(synod cluster invite --role registry)"');
    await host.untilReady(REGISTRY);
    await run('dpkg --purge synod');
    expect(await run("systemctl list-units --no-legend 'synod-*'")).toBe('');
    expect(await run("find /etc/systemd/system -type l -name 'synod-*'")).toBe('');
    await run('test -s /etc/synod/coordinator/ca.key; ls /var/lib/synod-coordinator/*');
  });
});

describe('a Debian host with the package of the last release', () => {
  let host: SynodHost;

  beforeAll(async () => {
    const { commit, version } = LAST_RELEASE;
    const packages = await outputOf(process.execPath, ['tools/fetch/earlier.mjs', commit, '--deb']);
    host = await SynodHost.start({ [debIn('/root', version)]: debIn(packages, version), '/root/new.deb': DEB });
    await host.deploy();
    await host.enableLimits();
  });
  afterAll(() => host.close());

  it('keeps a running job and its limit through the upgrade, and runs new jobs after each step', async () => {
    const expectToWork = async (coordinator: string, agent: string) => {
      expect(await host.finished(await host.submit(shell('true', MEMORY_LIMIT)))).toMatchObject(SUCCEEDED_AT_ONCE);
      expect(JSON.parse(await host.get('/v1/cluster'))).toMatchObject({ members: [{ version: coordinator }] });
      expect(JSON.parse(await host.get('/v1/workers'))).toMatchObject({ workers: [{ version: agent }] });
    };
    await expectJobToOutlive(host, async () => {
      await host.guest.run('dpkg -i new.deb');
      await expectToWork(LAST_RELEASE.version, LAST_RELEASE.version);
      await host.restart(COORDINATOR);
      await expectToWork(VERSION, LAST_RELEASE.version);
      await host.restart(AGENT);
      await expectToWork(VERSION, VERSION);
    });
    expect(await host.get('/v1/cluster')).toMatch(/"featureLevel":(\d+),"maxFeatureLevel":\1,/);
    expect(await host.guest.run(`systemctl show -p After ${AGENT}`)).toContain(COORDINATOR);
  });
});
