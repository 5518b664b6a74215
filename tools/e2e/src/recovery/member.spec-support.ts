import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, until } from '../index.js';

export const RECOVER = ['--recover', '--accept-loss'];
export const WAY_OUT = /(is gone|is damaged).*synod cluster recover --accept-loss/s;
/** The paths that hold log entries. */
export const LOG = /^log(\/segments.*)?$/;
/** The paths that hold finished jobs. */
export const HISTORY = /^history(\/blocks(\/data\.mdb)?)?$/;
/** The paths, besides the history, whose removal stops a running member. */
const WATCHED = /^(log(\/.*)?|image(\/data\.mdb)?)$/;

/** Coordinator c1 of a cluster, with one finished job and some waiting ones. */
export class Member {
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

export async function withMember(size: number, use: (member: Member) => Promise<void>) {
  const cluster = await LocalCluster.start({ coordinators: size, agents: 0 });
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
