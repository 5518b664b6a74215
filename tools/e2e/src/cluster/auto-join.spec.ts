import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Authority } from '../harness/authority.js';
import { freePorts } from '../harness/ports.js';
import { AppProcess, appMain, runToEnd } from '../harness/processes.js';
import { METHODS, RawCaller } from '../harness/raw-caller.js';
import { until, untilPasses } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';

const PODS = ['c-0', 'c-1', 'c-2'] as const;
type PodName = (typeof PODS)[number];

describe('coordinators with --auto-join', () => {
  const directory = createWorkDirectory('synod-auto-join-');
  const processes = new Map<PodName, AppProcess>();
  let authority: Authority;
  let ports: readonly number[];
  let jobId: string;

  const addressOf = (pod: PodName): string => `127.0.0.1:${String(ports[PODS.indexOf(pod)])}`;

  function start(pod: PodName): AppProcess {
    const args = [
      `--id=${pod}`,
      `--data=${join(directory, pod)}`,
      `--listen=${addressOf(pod)}`,
      '--http-listen=off',
      '--access=open',
      '--auto-join',
      `--initial-members=${PODS.map((name) => `${name}=${addressOf(name)}`).join(',')}`,
      ...authority.flagsOf('c-*'),
    ];
    const started = new AppProcess('coordinator', pod, args, join(directory, `${pod}.log`));
    processes.set(pod, started);
    return started;
  }

  /** Kills a coordinator, and deletes its data directory or one folder in it. */
  async function lose(pod: PodName, folder = ''): Promise<void> {
    await processes.get(pod)?.end('SIGKILL');
    rmSync(join(directory, pod, folder), { recursive: true });
  }

  async function synod(command: readonly string[], ...args: string[]): Promise<string> {
    const connection = [`--address=${PODS.map(addressOf).join(',')}`, ...authority.flagsOf('admin')];
    const cli = [appMain('cli'), ...command, ...connection, ...args];
    const { status, stdout, stderr } = await runToEnd(process.execPath, cli);
    if (status !== 0) throw new Error(stderr);
    return stdout.trim();
  }

  function untilVoters(ids: readonly string[]): Promise<void> {
    return untilPasses(`the voters ${ids.join(', ')}`, async () => {
      const status = await synod(['cluster', 'status'], '--output=json');
      const { members } = JSON.parse(status) as { members: { id: string; learner: boolean }[] };
      expect(members.map(({ id, learner }) => (learner ? `learner ${id}` : id)).sort()).toEqual(ids);
    });
  }

  beforeAll(async () => {
    authority = await Authority.create();
    await authority.issue('coordinator', 'c-*');
    await authority.issue('client', 'admin');
    ports = await freePorts(PODS.length);
    await Promise.all(PODS.map((pod) => start(pod).ready()));
    jobId = await until('a job', () => synod(['submit'], '--', 'true'));
  });

  afterAll(async () => {
    await Promise.all([...processes.values()].map((it) => it.end('SIGKILL')));
    authority.remove();
  });

  it.each([
    ['agent', 'c-9*', {}],
    ['agent', 'c-9', { 'synod-relayed': '1' }],
    ['client', 'c-9', {}],
    ['registry', 'c-9', {}],
    ['coordinator', 'other-*', {}],
  ] as const)('refuse a join with the certificate of the %s %s', async (role, name, headers) => {
    const caller = new RawCaller(addressOf('c-0'), 0, await authority.issue(role, name));
    const method = METHODS.get('joinGroup');
    const request = { member: { nodeId: 'c-9', address: addressOf('c-2'), storageId: 'new' } };
    const answer = await caller.grpc(method?.path ?? '', method?.requestSerialize(request) as Buffer, '', headers);
    caller.close();
    expect(answer.status).toBe('PERMISSION_DENIED');
  });

  it('replace a member under a new id when it loses its log, its log again, or its whole directory', async () => {
    const ids = ['c-1'];
    for (const folder of ['log', 'log', '']) {
      await lose('c-1', folder);
      const { id } = await start('c-1').ready();
      expect(ids).not.toContain(id);
      ids.push(id);
      await untilVoters(['c-0', id, 'c-2']);
    }
    expect(await synod(['job', 'show'], jobId)).toContain(jobId);
  });

  it('wait while a majority of the directories is lost, and found a new group once all are', async () => {
    await Promise.all([lose('c-1'), lose('c-2')]);
    const waiting = [start('c-1'), start('c-2')];
    const ready = waiting.map((it) => it.ready());
    await untilPasses('both to wait', () => {
      for (const { stderr } of waiting) expect(stderr).toContain('cannot join the group yet');
    });
    await lose('c-0');
    const started = await Promise.all([start('c-0').ready(), ...ready]);
    const ids = started.map(({ id }) => id);
    // Two coordinators must found the new group under their own ids. The third may still be retrying its request to join
    // the old group. The new group then accepts that request, which has a new id.
    expect(PODS.filter((pod) => ids.includes(pod)).length).toBeGreaterThanOrEqual(2);
    await untilVoters(ids);
    expect(await synod(['jobs'], '--output=json')).not.toContain(jobId);
  });

  it('found no group while one of them has a checkpoint without its log', async () => {
    await Promise.all([lose('c-0', 'log'), lose('c-1'), lose('c-2')]);
    const empty = [start('c-1'), start('c-2')];
    await expect(start('c-0').ready()).rejects.toThrow(/\(3\).*no new cluster is founded/s);
    for (const { id } of empty) expect(existsSync(join(directory, id, 'log'))).toBe(false);
  });
});
