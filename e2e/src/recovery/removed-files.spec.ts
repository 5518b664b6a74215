import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, until } from '../index.js';

const RECOVER = ['--recover', '--accept-loss'];
const WAY_OUT = /(is gone|is damaged).*synod cluster recover --accept-loss/s;
/** The paths that hold log entries. */
const LOG = /^log(\/segments.*)?$/;
/** The paths that hold finished jobs. */
const HISTORY = /^history(\/blocks(\/data\.mdb)?)?$/;
/** The paths, besides the history, whose removal stops a running member. */
const WATCHED = /^(log(\/.*)?|image(\/data\.mdb)?)$/;
/** A test that goes through all paths starts dozens of processes, one after another. */
const ALL_PATHS_LIMIT_MS = 10 * HANG_LIMIT_MS;

/** Coordinator c1 of a cluster, with one finished job and some waiting ones. */
class Member {
  readonly data: string;
  waitingIds: string[] = [];
  finishedId = '';

  constructor(readonly cluster: LocalCluster) {
    this.data = cluster.dataOf('c1');
  }

  get process() {
    return this.cluster.process('c1');
  }

  /** Uses a new client, which asks only this member and hasn't backed off while the member was down. */
  async ask<Result>(use: (client: SynodClient) => Promise<Result>): Promise<Result> {
    const client = new SynodClient({ addresses: [this.cluster.addressOf('c1')], deadlineMs: HANG_LIMIT_MS });
    return use(client).finally(() => client.close());
  }

  async submit(): Promise<void> {
    const { jobId } = await this.ask((client) => client.submit({ handler: { handler: 'nobody' } }));
    this.waitingIds.push(jobId);
  }

  async start(flags: readonly string[] = []): Promise<void> {
    await this.cluster.startCoordinator('c1', flags);
  }

  /** Starts the member, and returns why it has refused to, if it has. */
  tryStart(): Promise<string | undefined> {
    return this.start().then(() => undefined, String);
  }

  paths(): string[] {
    const paths = readdirSync(this.data, { recursive: true, encoding: 'utf8' });
    expect(paths).toEqual(expect.arrayContaining(['log/segments', 'image/data.mdb', 'history/blocks/data.mdb']));
    return paths;
  }

  remove(path: string): void {
    rmSync(join(this.data, path), { recursive: true, force: true });
  }

  async expectWaitingJobs(): Promise<void> {
    const jobs = await this.ask((client) => Promise.all(this.waitingIds.map((jobId) => client.get(jobId))));
    expect(new Set(jobs.map(({ state }) => state))).toEqual(new Set(['ready']));
  }

  async expectAllJobs(): Promise<void> {
    await this.expectWaitingJobs();
    expect(await this.ask((client) => client.get(this.finishedId))).toMatchObject({ state: 'succeeded' });
  }

  async expectStop(status: number, path: string): Promise<void> {
    expect((await this.process.waitForExit()).code).toBe(status);
    const lastLine = await until('the cause', () => /^coordinator: .*\n/m.exec(this.process.stderr)?.[0]);
    expect(lastLine).toContain(join(this.data, path));
  }

  /** After the removal of a path, the running member either stops with the cause, or works on until it is killed. */
  async endAfterRemoval(path: string): Promise<void> {
    if (WATCHED.test(path) || HISTORY.test(path)) return this.expectStop(LOG.test(path) ? 3 : 1, path);
    await this.submit();
    await this.process.end('SIGKILL');
  }
}

async function withMember(size: number, use: (member: Member) => Promise<void>, coordinatorArgs: string[] = []) {
  const cluster = await LocalCluster.start({ coordinators: size, agents: 0, coordinatorArgs });
  try {
    const member = new Member(cluster);
    const worker = new SynodWorker({ addresses: cluster.addresses, handlers: { finish: () => 'done' } });
    await worker.start();
    try {
      await member.ask(async (client) => {
        member.finishedId = (await client.submit({ handler: { handler: 'finish' } })).jobId;
        await client.wait(member.finishedId);
      });
    } finally {
      await worker.stop();
    }
    await member.submit();
    await use(member);
  } finally {
    await cluster.stop();
  }
}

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

describe('other slips in a data directory', () => {
  it.concurrent('a lone member stops when its directory is moved, swapped or emptied, and never starts empty', () =>
    withMember(1, async (member) => {
      const moved = `${member.data}.moved`;
      // This is how an unmounted volume looks.
      renameSync(member.data, moved);
      mkdirSync(member.data);
      await member.expectStop(3, '');
      expect(await member.tryStart()).toMatch(/\(3\).*is gone.*no checkpoint to recover from/s);
      member.remove('');
      renameSync(moved, member.data);
      await member.start();

      renameSync(member.data, moved);
      await member.expectStop(3, '');
      renameSync(moved, member.data);
      await member.start();

      await member.submit();
      for (const name of readdirSync(member.data)) member.remove(name);
      await member.expectStop(3, 'log');
      expect(await member.tryStart()).toMatch(WAY_OUT);
      await member.start(RECOVER);
      await member.expectAllJobs();
    }));

  it.concurrent('a member stops when its log in LMDB is removed, and recovers without a copy of its identity', () =>
    withMember(
      1,
      async (member) => {
        member.remove('log/log/data.mdb');
        await member.expectStop(3, 'log/log/data.mdb');
        member.remove('log');
        member.remove('identity-copy.json');
        expect(await member.tryStart()).toMatch(WAY_OUT);
        await expect(member.start(['--recover'])).rejects.toThrow(WAY_OUT);
        await member.start(RECOVER);
        await member.expectAllJobs();
      },
      ['--feature-level-max', '13'],
    ));

  it.concurrent('members without their own logs found no cluster, and one can recover only if the others are lost', () =>
    withMember(3, async (member) => {
      const { cluster } = member;
      await member.process.end('SIGTERM');
      member.remove('log');
      await expect(member.start(RECOVER)).rejects.toThrow("the group isn't lost");

      await Promise.all(['c2', 'c3'].map((id) => cluster.process(id).end('SIGTERM')));
      renameSync(join(cluster.dataOf('c2'), 'log'), join(member.data, 'log'));
      expect(await member.tryStart()).toMatch(/\(3\).*comes from another data directory/s);

      member.remove('log');
      rmSync(join(cluster.dataOf('c3'), 'log'), { recursive: true });
      await Promise.all(
        cluster.coordinatorIds().map((id) => expect(cluster.startCoordinator(id)).rejects.toThrow(WAY_OUT)),
      );
      await member.start(RECOVER);
      await member.expectAllJobs();
    }));
});
