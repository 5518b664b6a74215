import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSameProcess, processIdentity } from '../../shared/platform/process-table.js';
import { endLater, eventually, fileText, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { token } from '../session/fake-coordinator.spec-support.js';
import { dataDirectory } from '../../shared/storage/data-directory.js';
import { endAll, guardPid, processOf, startAgent, startCoordinator, stop } from './agent.spec-support.js';

/**
 * Leaves only the capabilities that an agent needs. Dropping CAP_SYS_PTRACE alone would prove nothing, because newer
 * kernels accept CAP_SYS_ADMIN or CAP_PERFMON in its place.
 */
const WITHOUT_PTRACE = ['--bounding-set=-all,+chown,+dac_override,+fowner,+kill,+setgid,+setuid', '--inh-caps=-all'];
const canDropCapability = process.getuid?.() === 0 && spawnSync('setpriv', [...WITHOUT_PTRACE, 'true']).status === 0;

afterAll(endAll);

/** Starts a root agent without CAP_SYS_PTRACE whose jobs run as `nobody`. */
async function setUp() {
  const coordinator = await startCoordinator();
  coordinator.heartbeatIntervalMs = 200;
  const data = temporaryFolder();
  const shared = temporaryFolder();
  chmodSync(shared, 0o777);
  const agent = startAgent(data, [coordinator.address], ['--job-user=nobody'], ['setpriv', ...WITHOUT_PTRACE]);
  await agent.ready();
  const session = await coordinator.session(0);
  const jobIds: string[] = [];

  /** Starts a job whose daemon has its own session and has lost its parent, so only its environment gives it away. */
  async function startDaemon(jobId: string, { program = 'sleep', lostAfterMs = 600_000 } = {}) {
    const pidFile = join(shared, jobId);
    const script = `(setsid ${program} 600 & echo $! > ${pidFile}.new); mv ${pidFile}.new ${pidFile}; sleep 600`;
    session.assign(jobId, jobIds.push(jobId), script, { lostAfterMs });
    const pid = Number(await eventually('the daemon is forked', () => fileText(pidFile) || undefined));
    endLater(pid);
    await eventually('the daemon runs', () => fileText(`/proc/${pid}/cmdline`).startsWith(`${program}\0`));
    await processOf(data, jobId);
    const identity = processIdentity(pid);
    return { pid, isAlive: () => isSameProcess(pid, identity) };
  }

  async function cancel(jobId: string): Promise<void> {
    session.send({
      cancellations: { attempts: [{ jobId, attempt: 1, fencingToken: token(jobIds.indexOf(jobId) + 1) }] },
    });
    await coordinator.ended(jobId);
  }

  const guardLog = () => fileText(dataDirectory(data).guardLog);
  return { coordinator, agent, data, shared, startDaemon, cancel, guardLog };
}

(canDropCapability ? describe : describe.skip)('a root agent without CAP_SYS_PTRACE', () => {
  test("ends the daemon of a cancelled job, and spares another job's", async () => {
    const { agent, startDaemon, cancel } = await setUp();
    const daemon = await startDaemon('cancelled');
    const other = await startDaemon('other');
    await cancel('cancelled');
    expect([daemon.isAlive(), other.isAlive()]).toEqual([false, true]);
    await cancel('other');
    await stop(agent);
  });

  test('ends the daemons that a dead guard left behind', async () => {
    const { coordinator, agent, data, startDaemon } = await setUp();
    const daemon = await startDaemon('job');
    process.kill(guardPid(data), 'SIGKILL');
    await coordinator.ended('job');
    expect(daemon.isAlive()).toBe(false);
    await stop(agent);
  });

  test('has a watchdog that ends daemons when the lease lapses while agent and guard are frozen', async () => {
    const { agent, data, startDaemon } = await setUp();
    const daemon = await startDaemon('job', { lostAfterMs: 10_000 });
    agent.process.kill('SIGSTOP');
    process.kill(guardPid(data), 'SIGSTOP');
    await eventually('the daemon is gone', () => !daemon.isAlive());
    expect(fileText(join(data, 'attempts/job.1/ended.json'))).toBe('');
  });

  test('warns of a daemon that hides its environment from its own user', async () => {
    const { agent, shared, startDaemon, cancel, guardLog } = await setUp();
    // The kernel hides the environment of a program that its user may execute but not read.
    const program = join(shared, 'sleep');
    copyFileSync('/bin/sleep', program);
    chmodSync(program, 0o711);
    const daemon = await startDaemon('job', { program });
    await cancel('job');
    const warnings = guardLog()
      .split('\n')
      .filter((line) => line.includes('CAP_SYS_PTRACE'))
      .map((line) => JSON.parse(line) as { pids: number[] });
    expect(warnings.flatMap(({ pids }) => pids).filter((pid) => pid === daemon.pid)).toHaveLength(1);
    expect(agent.log()).toContain('no CAP_SYS_PTRACE');
    await stop(agent);
  });
});
