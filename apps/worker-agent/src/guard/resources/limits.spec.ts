import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecLimits } from '@synod/jobs';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { dataDirectory, createDataDirectory } from '../../shared/storage/data-directory.js';
import { hostTimers, jsonLogger } from '../../shared/platform/platform.js';
import { isSameProcess, processIdentity } from '../../shared/platform/process-table.js';
import {
  bundleEntry,
  cleanUp,
  endLater,
  eventually,
  exitOf,
  fileText,
  startEntry,
  temporaryFolder,
} from '../../shared/platform/process.spec-support.js';
import { Cgroups } from '../../shared/resources/cgroups.js';
import { commandLine } from '../../shared/execution/command-line.js';
import { guardArguments } from '../../shared/protocol/guard-arguments.js';
import { outputOf, shellOrder, startGuard, TestAgent, type RunningGuard } from '../guard.spec-support.js';

const isRoot = process.getuid?.() === 0;
/**
 * The root of a cgroup hierarchy in which this test may create cgroups. Undefined if there is none, or if the test
 * doesn't run as root.
 */
const cgroupRoot = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].find(
  (path) => isRoot && existsSync(join(path, 'cgroup.procs')) && existsSync(join(path, 'cgroup.controllers')),
);
const controllers = cgroupRoot === undefined ? '' : readFileSync(join(cgroupRoot, 'cgroup.controllers'), 'utf8');
const limits = (changes: Partial<ExecLimits>): { readonly limits: ExecLimits } => ({
  limits: { ulimits: [], memoryMaxBytes: 0, cpuMaxPercent: 0, pidsMax: 0, policy: 'require', ...changes },
});

let file: string;
let guard: RunningGuard;
let agent: TestAgent;

beforeAll(async () => {
  file = bundleEntry('guard/main.ts', temporaryFolder(), 'guard.cjs');
  guard = await startGuard(file, temporaryFolder());
  agent = await TestAgent.connect(guard.data);
  await agent.welcome();
});

afterAll(cleanUp);

describe('limits of a command', () => {
  test('umask and resource limits hold for it, and it is the same process all along', async () => {
    const script = 'umask; ulimit -Sn; ulimit -Hn; ulimit -c; echo $$';
    const ulimits = [{ name: 'core', soft: 0, hard: 0 } as const, { name: 'nofile', soft: 64, hard: 128 } as const];
    const order = shellOrder('limited', script, limits({ umask: 0o027, ulimits }));
    agent.start(order);
    const { pid } = await agent.started(order.key);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded', exitCode: 0 });
    expect(outputOf(guard.data, order, 'stdout')).toBe(`0027\n64\n128\n0\n${pid}\n`);
  });

  test('a command that writes more than it may is ended by the kernel', async () => {
    const ulimits = [{ name: 'fsize', soft: 4_096, hard: 4_096 } as const];
    const order = shellOrder('fsize', 'exec head -c 100000 /dev/zero > big', limits({ ulimits }));
    agent.start(order);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'failed', signal: 'SIGXFSZ' });
  });

  test('a missing or non-executable command is reported the same as without limits', async () => {
    const ulimits = [{ name: 'core', soft: 0, hard: 0 } as const];
    const none = { ...shellOrder('none', '', limits({ ulimits })), command: 'no-such-command', args: [] };
    const file = join(temporaryFolder(), 'plain');
    writeFileSync(file, 'text', { mode: 0o600 });
    const plain = { ...shellOrder('plain', '', limits({ ulimits })), command: file, args: [] };
    agent.start(none);
    agent.start(plain);
    expect(await agent.ended(none.key)).toMatchObject({ exitCode: 127, message: 'command not found: no-such-command' });
    expect(await agent.ended(plain.key)).toMatchObject({ exitCode: 126, outcome: 'failed' });
  });

  test('a limit that the host has no control group for fails the attempt or is skipped, as its policy says', async () => {
    const required = shellOrder('required', 'true', limits({ memoryMaxBytes: 2 ** 26, pidsMax: 5 }));
    const preferred = shellOrder('preferred', 'true', limits({ memoryMaxBytes: 2 ** 26, policy: 'prefer' }));
    agent.start(required);
    agent.start(preferred);
    expect(await agent.ended(required.key)).toMatchObject({ outcome: 'failed', exitCode: 126 });
    expect((await agent.ended(required.key)).message).toContain("can't limit memory and pids");
    expect(await agent.ended(preferred.key)).toMatchObject({ outcome: 'succeeded' });
    // Wait for the warning. The guard (the process that runs jobs) writes its log to a separate pipe, so the line may
    // arrive late.
    await eventually('the guard logs it', () => guard.log().includes('without its preferred limits'));
  });

  test('what is over the memory limit isn’t swapped out', () => {
    const base = temporaryFolder();
    const fill = (folder: string, files: Readonly<Record<string, string>>): void => {
      mkdirSync(folder, { recursive: true });
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    };
    const open = (): Cgroups => Cgroups.open(base, '/data', { timers: hostTimers, log: jsonLogger(() => undefined) });
    // The test uses plain directories instead of real cgroups, so it must create the files that the kernel would. The
    // first `open` creates a `synod-*` directory and then fails, because that directory lacks those files. The test
    // adds them and opens again.
    fill(base, { 'cgroup.procs': '', 'cgroup.controllers': 'memory' });
    expect(open).toThrow();
    const root = join(base, readdirSync(base).find((it) => it.startsWith('synod-')) ?? '');
    fill(root, { 'cgroup.controllers': 'memory' });
    const groups = open();
    const swapless = join(root, 'swapless.1');
    fill(join(root, 'job.1'), { 'memory.max': 'max', 'memory.swap.max': 'max' });
    fill(swapless, { 'memory.max': 'max' });
    for (const key of ['job.1', 'swapless.1']) {
      expect(groups.create(key, limits({ memoryMaxBytes: 4_096 }).limits).missing).toEqual([]);
    }
    expect(fileText(join(root, 'job.1/memory.max'))).toBe('4096');
    expect(fileText(join(root, 'job.1/memory.swap.max'))).toBe('0');
    expect(readdirSync(swapless)).toEqual(['memory.max']);
  });

  test('the open file limit is the one that the agent was started with, not the one that Node raised it to', async () => {
    const data = temporaryFolder();
    createDataDirectory(dataDirectory(data));
    const args = guardArguments({ data, streamBytes: 2 ** 20, orphanGraceMs: HANG_LIMIT_MS });
    // Start the process as `npx` would: a shell sets the limit to 256 and starts Node, which starts a second Node. Each
    // Node process raises its own limit.
    const npx = 'child_process.spawn(process.execPath, process.argv.slice(1), { stdio: "inherit" })';
    const by = ['sh', '-c', `ulimit -Sn 256; node=$1; shift; "$node" -e '${npx}' "$@"; exit`, 'sh'];
    const shell = startEntry(file, args, { by });
    await new Promise((resolve) => shell.stdout?.once('data', resolve));
    const own = await TestAgent.connect(data);
    const plain = shellOrder('given', 'ulimit -Sn; ulimit -Hn');
    const asked = shellOrder('asked', 'ulimit -Sn', limits({ ulimits: [{ name: 'nofile', soft: 300, hard: 300 }] }));
    own.start(plain);
    own.start(asked);
    await Promise.all([own.ended(plain.key), own.ended(asked.key)]);
    const hard = execFileSync('sh', ['-c', 'ulimit -Hn'], { encoding: 'utf8' });
    expect(outputOf(data, plain, 'stdout')).toBe(`256\n${hard}`);
    expect(outputOf(data, asked, 'stdout')).toBe('300\n');
    own.send({ type: 'retire' });
    await exitOf(shell);
  });

  test('BusyBox’s setpriv can’t change the user, so it isn’t used', () => {
    const path = temporaryFolder();
    writeFileSync(join(path, 'setpriv'), '#!/bin/sh\necho "Usage: setpriv [OPTIONS] PROG ARGS"\n', { mode: 0o755 });
    const user = { uid: 1, gid: 1, name: 'daemon', home: '/' };
    const setting = { limits: undefined, user, cgroup: undefined, openFiles: undefined };
    expect(commandLine('id', [], { ...setting, path })).toEqual({ command: 'id', args: [], becomesUser: false });
  });

  test('a setpriv that fails to start is not mistaken for BusyBox’s', () => {
    const path = temporaryFolder();
    const interpreter = join(path, 'sh');
    const setpriv = join(path, 'setpriv');
    writeFileSync(interpreter, '', { mode: 0o644 });
    writeFileSync(setpriv, `#!${interpreter}\n`, { mode: 0o755 });
    const user = { uid: 1, gid: 1, name: 'daemon', home: '/' };
    const setting = { limits: undefined, user, cgroup: undefined, openFiles: undefined, path };
    expect(() => commandLine('id', [], setting)).toThrow('EACCES');
    writeFileSync(setpriv, '#!/bin/sh\necho "--init-groups"\n');
    expect(commandLine('id', [], setting)).toMatchObject({ command: setpriv, becomesUser: true });
  });

  (isRoot ? test : test.skip)('a user comes with all groups, and nothing of the agent’s', async () => {
    const order = shellOrder('groups', 'id -u; id -G; grep NoNewPrivs /proc/self/status >/dev/null', {
      user: 'daemon',
    });
    agent.start(order);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    const expected = await groupsOf('daemon');
    expect(outputOf(guard.data, order, 'stdout')).toBe(`1\n${expected}\n`);
  });
});

async function groupsOf(user: string): Promise<string> {
  const order = shellOrder('groups-of', `id -G ${user}`);
  agent.start(order);
  await agent.ended(order.key);
  return outputOf(guard.data, order, 'stdout').trim();
}

describe('a host that allows some commands only', () => {
  const allowCommands = ['/usr/bin/env', '/bin/sh'];

  test('runs those, however they are named', async () => {
    for (const [at, command] of ['sh', '/bin/sh', '/usr/bin/sh'].entries()) {
      const order = { ...shellOrder(`allowed-${at}`, 'exit 3', { allowCommands }), command };
      agent.start(order);
      expect(await agent.ended(order.key)).toMatchObject({ exitCode: 3 });
    }
  });

  test('refuses others with status 126, and says which are allowed', async () => {
    const order = { ...shellOrder('refused', '', { allowCommands }), command: 'id', args: [] };
    agent.start(order);
    const { exitCode, outcome, message } = await agent.ended(order.key);
    expect([exitCode, outcome]).toEqual([126, 'failed']);
    expect(message).toMatch(/does not allow \S*\/id; allowed are: \/usr\/bin\/env, \/bin\/sh/);
  });

  test('runs the allowed program itself, even if the job’s path leads elsewhere through a link', async () => {
    const folder = temporaryFolder();
    for (const name of ['allowed', 'own/allowed', 'own/deep']) mkdirSync(join(folder, name), { recursive: true });
    for (const name of ['allowed', 'own/allowed']) {
      writeFileSync(join(folder, name, 'tool'), `#!/bin/sh\necho ${name}\n`, { mode: 0o755 });
    }
    symlinkSync('own/deep', join(folder, 'link'));
    const ways = [
      { command: 'link/../allowed/tool' },
      { command: `${folder}/link/../allowed/tool` },
      { command: 'tool', env: { PATH: 'link/../allowed' } },
    ];
    for (const [at, way] of ways.entries()) {
      const rest = { allowCommands: [join(folder, 'allowed/tool')], cwd: folder, ...way };
      const order = shellOrder(`linked-${at}`, '', rest);
      agent.start(order);
      await agent.ended(order.key);
      expect(outputOf(guard.data, order, 'stdout')).toBe('allowed\n');
    }
  });

  test('refuses a file of an allowed one’s name elsewhere, and code that is loaded before it', async () => {
    const path = temporaryFolder();
    writeFileSync(join(path, 'sh'), '#!/bin/sh\necho forged\n', { mode: 0o755 });
    const forged = shellOrder('forged', 'true', { allowCommands, env: { PATH: path } });
    const preloaded = shellOrder('preloaded', 'true', { allowCommands, env: { LD_PRELOAD: '/tmp/x.so' } });
    agent.start(forged);
    agent.start(preloaded);
    expect(await agent.ended(forged.key)).toMatchObject({ exitCode: 126 });
    expect(await agent.ended(preloaded.key)).toMatchObject({ exitCode: 126 });
  });
});

(cgroupRoot === undefined ? describe.skip : describe)('a control group for each attempt', () => {
  /** A script that starts a daemon outside its process group and session. */
  const escape =
    'setsid sh -c "echo \\$\\$ > escaped; exec sleep 1000" & while [ ! -s escaped ]; do sleep 0.01; done; cat escaped';

  async function escaped(
    data: string,
    order: ReturnType<typeof shellOrder>,
  ): Promise<{ pid: number; identity: string }> {
    const text = await eventually('a process escapes', () => outputOf(data, order, 'stdout').trim() || undefined);
    const pid = Number(text);
    return { pid, identity: processIdentity(pid) };
  }

  async function guarded(data = temporaryFolder()): Promise<{ guard: RunningGuard; agent: TestAgent; data: string }> {
    const own = await startGuard(file, data, { cgroup: cgroupRoot });
    const connected = await TestAgent.connect(data);
    await connected.welcome();
    return { guard: own, agent: connected, data };
  }

  test('a daemon without a trace ends when its attempt is cancelled, and the group is gone', async () => {
    const { agent: own, data } = await guarded();
    const order = shellOrder('escapes', `(env -i ${escape}) & sleep 1000`, { killGraceMs: 0 });
    own.start(order);
    const { cgroup } = await own.started(order.key);
    const { pid, identity } = await escaped(data, order);
    expect(isSameProcess(pid, identity)).toBe(true);
    own.send({ type: 'stop', key: order.key, stop: { outcome: 'cancelled', message: '', immediate: false } });
    expect(await own.ended(order.key)).toMatchObject({ outcome: 'cancelled' });
    expect(isSameProcess(pid, identity)).toBe(false);
    expect(existsSync(cgroup as string)).toBe(false);
    own.send({ type: 'retire' });
  });

  test('a daemon lives on when its command has ended, also under the next guard, and the group is gone', async () => {
    const { agent: own, data, guard: first } = await guarded();
    const order = shellOrder('daemon', escape);
    own.start(order);
    const { cgroup } = await own.started(order.key);
    expect(await own.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    const { pid, identity } = await escaped(data, order);
    endLater(pid);
    await eventually('the group is gone', () => !existsSync(cgroup as string));
    own.send({ type: 'retire' });
    await exitOf(first.process);
    const { agent: next } = await guarded(data);
    expect(isSameProcess(pid, identity)).toBe(true);
    next.send({ type: 'retire' });
  });

  test('the next guard kills what a killed guard left behind', async () => {
    const { guard: first, agent: own, data } = await guarded();
    const order = shellOrder('orphan', `${escape}; exec sleep 1000`);
    own.start(order);
    await own.started(order.key);
    const { pid, identity } = await escaped(data, order);
    first.process.kill('SIGKILL');
    await exitOf(first.process);
    expect(isSameProcess(pid, identity)).toBe(true);
    const { agent: next } = await guarded(data);
    await eventually('the escaped process is gone', () => !isSameProcess(pid, identity));
    next.send({ type: 'retire' });
  });

  test('limits are set if their controller is available, and reported as missing otherwise', async () => {
    const { agent: own, guard: limited } = await guarded();
    const order = shellOrder('pids', 'cat /proc/self/cgroup', limits({ pidsMax: 7, policy: 'prefer' }));
    own.start(order);
    expect(await own.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    own.send({ type: 'retire' });
    await eventually('the whole log has arrived', () => limited.log().includes('guard stops'));
    const isMissed = limited.log().includes('without its preferred limits');
    expect(isMissed).toBe(!controllers.split(/\s/).includes('pids'));
    expect(fileText('/proc/self/cgroup')).not.toBe('');
  });

  test('a path that is not a control group is refused at startup', async () => {
    await expect(startGuard(file, temporaryFolder(), { cgroup: '/nowhere' })).rejects.toThrow('is not a control group');
  });
});
