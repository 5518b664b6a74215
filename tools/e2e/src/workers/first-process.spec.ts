import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from '../harness/cluster.js';
import { FlushFault, straceMissing } from '../harness/disk-faults.js';
import { killOnExit } from '../harness/leftovers.js';
import { AppProcess, appMain, ownEnv } from '../harness/processes.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';

/** Runs a program as PID 1 of a new PID namespace, as a container without an init does. */
const UNSHARE = ['--pid', '--fork', '--mount-proc', '--kill-child'];
const AS_PID_1 = ['unshare', ...UNSHARE];

const missing =
  spawnSync('unshare', [...UNSHARE, 'true']).status === 0 ? straceMissing() : "a PID namespace can't be created";
if (missing !== undefined) process.stderr.write(`skipped: programs as PID 1: ${missing}\n`);

/** The pid, as this process sees it, of the program that `unshare` has started. */
function programOf(unshare: { readonly pid?: number | undefined }): number {
  const pid = String(unshare.pid);
  const child = Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
  expect(readFileSync(`/proc/${String(child)}/status`, 'utf8')).toMatch(/^NSpid:.*\s1$/m);
  return child;
}

(missing === undefined ? describe : describe.skip)('as the first process of a container', () => {
  const started: AppProcess[] = [];
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      coordinatorWrapper: () => AS_PID_1,
      agentWrapper: AS_PID_1,
    });
  });

  afterAll(async () => {
    // `unshare` ignores SIGTERM, and takes its program with it when it is killed.
    await Promise.all([...started, ...cluster.processes.values()].map((it) => it.end('SIGKILL')));
    await cluster.stop();
  });

  test.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('a command that waits for its input ends at %s', async (signal, status) => {
    // Node handles signals from its start, so the test needs a sign that the command is reading its input.
    const preload = join(createWorkDirectory('synod-pid-1-'), 'reading.cjs');
    writeFileSync(preload, `process.stdin.once('newListener', () => setImmediate(() => console.log('reading')));`);
    const command = [process.execPath, '--require', preload, appMain('cli'), 'submit', '--file', '-'];
    const cli = spawn('unshare', [...UNSHARE, ...command], {
      env: { ...ownEnv(), SYNOD_ADDRESS: cluster.addressOf('c1') },
    });
    killOnExit(cli);
    await once(cli.stdout, 'data');
    process.kill(programOf(cli), signal);
    expect(await until('the command to exit', () => cli.exitCode ?? undefined)).toBe(status);
  });

  test('an agent ends after a failed commit', async () => {
    const agent = cluster.process('w1');
    const fault = await FlushFault.inject(programOf(agent), { fails: 'EIO' });
    await cluster.cli(['submit', '--', 'sleep', '600']);
    expect((await agent.waitForExit()).code).not.toBe(0);
    await fault.end();
    expect(agent.stderr).toContain('killing this process');
  });

  test('a coordinator ends after a failed commit', async () => {
    const coordinator = cluster.process('c1');
    const fault = await FlushFault.inject(programOf(coordinator), { fails: 'EIO' });
    const submitted = cluster.client.submit({ exec: { command: 'true' } }).catch(() => 'refused');
    expect((await coordinator.waitForExit()).code).not.toBe(0);
    await fault.end();
    expect(coordinator.stderr).toContain('killing this process');
    cluster.client.close();
    expect(await submitted).toBe('refused');
  });

  test.each(['with', 'without'])(
    'a registry ends after an uncaught error, %s prlimit, and runs no hook',
    async (how) => {
      const folder = createWorkDirectory('synod-pid-1-');
      const preload = join(folder, 'fault.cjs');
      writeFileSync(
        preload,
        `process.on('SIGUSR2', () => { throw new Error('injected'); });
       process.on('exit', () => console.error('exit hook'));`,
      );
      if (how === 'with') symlinkSync('/usr/bin/prlimit', join(folder, 'prlimit'));
      const wrapper = [
        'prlimit',
        '--core=0',
        ...AS_PID_1,
        'env',
        `PATH=${folder}`,
        `NODE_OPTIONS=--require ${preload}`,
      ];
      const registry = new AppProcess('registry', 'r1', ['--listen', '127.0.0.1:0'], join(folder, 'log'), wrapper);
      started.push(registry);
      await registry.ready();
      process.kill(programOf(registry), 'SIGUSR2');
      expect((await registry.waitForExit()).code).not.toBe(0);
      expect(registry.stderr).toContain('the process kills itself');
      expect(registry.stderr).not.toContain('exit hook');
    },
  );
});
