import { cpSync, existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { HISTORY, LOG, RECOVER, WAY_OUT, withMember } from './member.spec-support.js';
import type { Member } from './member.spec-support.js';

/** A test that goes through all paths starts dozens of processes, one after another. */
const ALL_PATHS_LIMIT_MS = 10 * HANG_LIMIT_MS;

async function forEachPath(member: Member, check: (path: string) => Promise<void>): Promise<void> {
  for (const path of member.paths()) {
    // A restart deletes a segment that was only prepared.
    if (LOG.test(path) && !existsSync(join(member.data, path))) continue;
    await check(path).catch((cause: unknown) => {
      throw new Error(`after the removal of ${path}: ${String(cause)}`, { cause });
    });
  }
}

describe('each file and folder of a data directory is removed in turn', () => {
  it.concurrent.each(['running', 'stopped'])(
    'a %s lone member has all jobs, if need be after the recovery that it names, or it reports its lost history',
    (state) =>
      withMember(1, async (member) => {
        const isRunning = state === 'running';
        await member.process.end('SIGTERM');
        const original = `${member.data}.original`;
        cpSync(member.data, original, { recursive: true });
        if (isRunning) await member.start();

        await forEachPath(member, async (path) => {
          // This job is in no checkpoint yet.
          if (isRunning) await member.submit();
          member.remove(path);
          if (isRunning) await member.endAfterRemoval(path);

          const refusal = await member.tryStart();
          if (refusal !== undefined) {
            expect([path, refusal]).toEqual([expect.stringMatching(LOG), expect.stringMatching(WAY_OUT)]);
            await member.start(RECOVER);
          }
          if (!isRunning && HISTORY.test(path)) {
            await member.expectWaitingJobs();
            await expect(member.ask((client) => client.get(member.finishedId))).rejects.toThrow('history has lost');
            expect((await member.ask((client) => client.clusterStatus())).members[0]?.lostJobRecords).toBe(1);
          } else {
            await member.expectAllJobs();
          }
          if (isRunning) return;
          await member.process.end('SIGKILL');
          member.remove('');
          cpSync(original, member.data, { recursive: true });
        });
      }),
    ALL_PATHS_LIMIT_MS,
  );

  it.concurrent.each(['running', 'stopped'])(
    'a %s member of three has all jobs, or it asks to be replaced while the others have them',
    (state) =>
      withMember(3, (member) =>
        forEachPath(member, async (path) => {
          const isRunning = state === 'running';
          if (!isRunning) await member.process.end('SIGTERM');
          // The log is moved out of the directory instead of being deleted, so that one cluster serves for all paths.
          const outside = `${member.data}.removed`;
          if (LOG.test(path)) renameSync(join(member.data, path), outside);
          else member.remove(path);
          if (isRunning) await member.endAfterRemoval(path);

          const refusal = await member.tryStart();
          if (refusal !== undefined) {
            const replacement = /(is gone|is damaged).*(--replaces c1|add a new member)/s;
            expect([path, refusal]).toEqual([expect.stringMatching(LOG), expect.stringMatching(replacement)]);
            for (const jobId of [member.finishedId, ...member.waitingIds]) await member.cluster.client.get(jobId);
            renameSync(outside, join(member.data, path));
            await member.start();
          }
          await member.expectAllJobs();
        }),
      ),
    ALL_PATHS_LIMIT_MS,
  );
});
