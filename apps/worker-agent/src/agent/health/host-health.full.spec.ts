import { execFileSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { endLater, eventually } from '../../shared/platform/process.spec-support.js';
import { agentFile, endAll, guardPid, startCoordinator, startUsable, stop } from '../lifecycle/agent.spec-support.js';
import type { FakeSession } from '../session/fake-coordinator.spec-support.js';

afterAll(endAll);

/** Sets a process's soft limit of open files. Files that are already open stay open. */
function limitFiles(pid: number, most: number): void {
  execFileSync('prlimit', ['--pid', String(pid), `--nofile=${most}:`]);
}

const reported = (session: FakeSession, what: RegExp): Promise<string> =>
  eventually(`the agent says ${String(what)}`, () => session.events.find((it) => what.test(it)));

describe('an agent whose host can’t run jobs', () => {
  test.each(['guard', 'agent'] as const)(
    'for want of files in the %s says so before it gives the job back, and comes back by itself',
    async (who) => {
      const only = await startCoordinator();
      const { agent, session, data } = await startUsable([only]);
      const pid = who === 'guard' ? guardPid(data) : (agent.process.pid ?? 0);
      session.assign('first', 1, 'exit 3');
      expect((await only.ended('first')).end?.exitCode).toBe(3);
      limitFiles(pid, 5);
      // The agent caches the result of its disk check for 50 ms. Wait until that result has expired.
      await delay(100);
      session.assign('second', 2, 'exit 4');
      await reported(session, /^second is lost/);
      expect(session.events[0]).toMatch(/^can't run jobs: .*EMFILE/);
      expect(session.events.at(-1)).toBe('second is lost: notStarted');
      limitFiles(pid, 1_000);
      await reported(session, /^ready$/);
      session.assign('third', 3, 'exit 5');
      expect((await only.ended('third')).end?.exitCode).toBe(5);
      await stop(agent);
    },
  );

  test('reports that no guard can be started, and recovers with the next guard', async () => {
    const only = await startCoordinator();
    const { agent, session, data } = await startUsable([only]);
    const guard = join(dirname(agentFile()), 'guard.cjs');
    renameSync(guard, `${guard}.away`);
    process.kill(guardPid(data), 'SIGKILL');
    await reported(session, /^can't run jobs: its guard died/);
    session.assign('job', 1, 'exit 3');
    await reported(session, /^job is lost: notStarted/);
    renameSync(`${guard}.away`, guard);
    await reported(session, /^ready$/);
    endLater(guardPid(data));
    session.assign('next', 2, 'exit 4');
    expect((await only.ended('next')).end?.exitCode).toBe(4);
    await stop(agent);
  });
});
