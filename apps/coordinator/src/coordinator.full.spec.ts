import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import { systemClock, systemTimers } from '@synod/observability';
import { ClientPool, decodeStatus, messagesOf } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireSubmitStreamResponse } from '@synod/wire';
import { Coordinator } from './coordinator.js';
import type { Roster } from './kernel/members/roster.js';
import { closeDurable, openDurable } from './kernel/storage/data-directory.js';
import type { DurableOptions } from './kernel/storage/data-directory.js';
import { codeOf, quiet } from './testing/basics.spec-support.js';
import { callPatiently } from './testing/calls.spec-support.js';

const SECURITY = { insecure: true } as never;
const time = { clock: systemClock, timers: systemTimers, logger: quiet };

describe('a coordinator with a real data directory', () => {
  let directory: string;
  const started: Coordinator[] = [];
  const rosters: Roster[] = [];
  const pools: { close(): void }[] = [];

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'synod-coordinator-'));
  });

  afterEach(async () => {
    for (const pool of pools.splice(0)) pool.close();
    await Promise.all(started.splice(0).map((coordinator) => coordinator.stop()));
    rmSync(directory, { recursive: true, force: true });
  });

  const options = (changes: Partial<DurableOptions> = {}): DurableOptions => ({
    directory,
    id: 'c1',
    address: '127.0.0.1:1',
    clusterName: 'synod',
    initialMembers: undefined,
    ...changes,
  });

  const clusterAt = (address: string) => {
    const pool = new ClientPool(services.ClusterService, SECURITY);
    pools.push(pool);
    return pool.get(address);
  };

  const coordinatorAt = async (logger = quiet): Promise<Coordinator> => {
    const durable = await openDurable(options(), time);
    rosters.push(durable.roster);
    const coordinator = new Coordinator({
      ...time,
      logger,
      durable,
      security: SECURITY,
      directory,
      address: '127.0.0.1:1',
      version: 'test',
      featureLevel: MAX_FEATURE_LEVEL,
      discovery: { nodeStore: 'embedded', consul: undefined } as never,
      die: (reason) => {
        throw new Error(reason);
      },
    });
    started.push(coordinator);
    return coordinator;
  };

  const jobsAt = (address: string) => {
    const pool = new ClientPool(services.JobService, SECURITY);
    pools.push(pool);
    return pool.get(address);
  };

  const spec = { exec: { command: 'true' } };

  it('serves as a group of one, and keeps acknowledged jobs across a restart', async () => {
    const first = await coordinatorAt();
    const jobs = jobsAt(await first.start('127.0.0.1:0'));
    const { jobId } = await callPatiently(jobs, 'submitJob', { spec });
    await first.stop();
    const second = await coordinatorAt();
    const again = jobsAt(await second.start('127.0.0.1:0'));
    const { job } = await callPatiently(again, 'getJob', { jobId });
    expect(job).toMatchObject({ jobId, state: 'JOB_STATE_READY' });
  });

  it('restarts from the checkpoint written at shutdown, and keeps the earlier log for other members', async () => {
    const first = await coordinatorAt();
    const jobs = jobsAt(await first.start('127.0.0.1:0'));
    const ids = await Promise.all([1, 2, 3].map(async () => (await callPatiently(jobs, 'submitJob', { spec })).jobId));
    await first.stop();
    const lines: { message: string; fields: Readonly<Record<string, unknown>> }[] = [];
    const info = (fields: Readonly<Record<string, unknown>>, message: string) => lines.push({ message, fields });
    const second = await coordinatorAt({ ...quiet, info });
    const address = await second.start('127.0.0.1:0');
    const loaded = lines.find(({ message }) => message === 'checkpoint of the state loaded');
    const replayed = lines.find(({ message }) => message === 'log replayed');
    expect(loaded?.fields.slot).toBeGreaterThan(0);
    expect(replayed?.fields).toMatchObject({ imageSlot: loaded?.fields.slot, chosenThroughSlot: loaded?.fields.slot });
    const { jobs: kept } = await callPatiently(jobsAt(address), 'listJobs', { pageSize: 10 });
    expect(kept.map(({ jobId }) => jobId).sort()).toEqual([...ids].sort());
    const { member } = await callPatiently(clusterAt(address), 'getMemberStatus', {});
    expect(member).toMatchObject({ trimmedThroughSlot: '0', diskState: 'DISK_STATE_OK', needsSnapshot: false });
    expect(Number(member?.imageSlot)).toBeGreaterThan(0);
    expect(Number(member?.diskFreeBytes)).toBeGreaterThan(0);
  });

  it('refuses a leadership transfer without other members, or to an unknown member', async () => {
    const coordinator = await coordinatorAt();
    const address = await coordinator.start('127.0.0.1:0');
    await callPatiently(jobsAt(address), 'submitJob', { spec });
    const reasons = await Promise.all(
      ['', 'c9', 'c1'].map((targetId) =>
        callPatiently(clusterAt(address), 'transferLeadership', { targetId }).then(({ outcome }) => outcome, codeOf),
      ),
    );
    expect(reasons).toEqual(['TRANSFER_REFUSED', 'TRANSFER_REFUSED', 'TRANSFER_OUTCOME_ALREADY_LEADER']);
  });

  it('refuses callers as soon as it is removed from the group, although it still runs', async () => {
    const jobs = jobsAt(await (await coordinatorAt()).start('127.0.0.1:0'));
    const { jobId } = await callPatiently(jobs, 'submitJob', { spec });
    const other = { nodeId: 'c2', address: '127.0.0.1:2', storageId: 's2', votes: true };
    rosters.at(-1)?.learn({ version: 1, members: [other] });
    expect(await callPatiently(jobs, 'submitJob', { spec }).catch(codeOf)).toBe('SHUTTING_DOWN');
    expect(await callPatiently(jobs, 'getJob', { jobId }).catch(codeOf)).toBe('SHUTTING_DOWN');
  });

  it('state, history and backups are given to members of the cluster only', async () => {
    const coordinator = await coordinatorAt();
    const address = await coordinator.start('127.0.0.1:0');
    const pool = new ClientPool(services.PaxosService, SECURITY);
    pools.push(pool);
    const { clusterId } = await callPatiently(clusterAt(address), 'getMemberStatus', {});
    const ask = async (calls: AsyncIterable<unknown>) => {
      try {
        for await (const message of calls) return message;
      } catch (error) {
        return codeOf(error);
      }
      return 'nothing';
    };
    for (const asker of [
      { clusterId: 'other', nodeId: 'c2' },
      { clusterId, nodeId: 'c9' },
      { clusterId, nodeId: 'c1' },
    ]) {
      expect(await ask(messagesOf(pool.get(address).fetchSnapshot(asker)))).toBe('WRONG_CLUSTER');
      expect(await ask(messagesOf(pool.get(address).fetchHistory(asker)))).toBe('WRONG_CLUSTER');
      expect(await ask(messagesOf(pool.get(address).fetchBackup(asker)))).toBe('WRONG_CLUSTER');
      expect(await ask(messagesOf(pool.get(address).watchArchivedLogs(asker)))).toBe('WRONG_CLUSTER');
      expect(await ask(messagesOf(pool.get(address).fetchArchivedLog(asker)))).toBe('WRONG_CLUSTER');
    }
  });

  it('stops under load, with streams open: every call succeeds or fails, and the directory is released', async () => {
    const coordinator = await coordinatorAt();
    const jobs = jobsAt(await coordinator.start('127.0.0.1:0'));
    await callPatiently(jobs, 'submitJob', { spec });
    const watch = jobs.watchEvents({});
    const established = new Promise((resolve) => watch.once('data', resolve));
    const over = new Promise((resolve) => watch.once('status', resolve));
    watch.on('error', () => undefined);
    watch.on('data', () => undefined);
    await established;
    const answers = Array.from({ length: 200 }, () =>
      callPatiently(jobs, 'submitJob', { spec }).then(
        () => 'done',
        () => 'refused',
      ),
    );
    await answers[0];
    const stops = [coordinator.stop(), coordinator.stop()];
    await Promise.all(stops);
    const outcomes = await Promise.all(answers);
    const done = outcomes.filter((outcome) => outcome === 'done').length;
    await over;
    const next = await coordinatorAt();
    const address = await next.start('127.0.0.1:0');
    const { jobs: kept } = await callPatiently(jobsAt(address), 'listJobs', { pageSize: 1_000 });
    // Every acknowledged job must exist. A job whose call failed during the shutdown may exist too.
    expect(kept.length).toBeGreaterThanOrEqual(done + 1);
    expect(kept.length).toBeLessThanOrEqual(201);
  });

  it('refuses a job on a stream that names an unknown field, and sends the end of a job that is awaited', async () => {
    const jobs = jobsAt(await (await coordinatorAt()).start('127.0.0.1:0'));
    const { jobId } = await callPatiently(jobs, 'submitJob', { spec, idempotencyKey: 'known' });
    await callPatiently(jobs, 'cancelJob', { jobId });
    const stream = jobs.submitStream();
    stream.end({
      submissions: [
        { requestId: 1, specs: [spec], usedFields: ['JobSpec.uniqueKey', 'JobSpec.moonPhase'], waitMs: 1 },
        { requestId: 2, specs: [spec], usedFields: ['JobSpec.uniqueKey'], idempotencyKey: 'known', waitMs: 1 },
      ],
    });
    const replies = [];
    for await (const { answers, ends } of messagesOf<WireSubmitStreamResponse>(stream)) {
      replies.push(...answers.map(({ error, jobIds }) => (error ? decodeStatus(error).reason : jobIds)), ...ends);
    }
    expect(replies).toMatchObject([
      'FEATURE_LEVEL_TOO_LOW',
      [jobId],
      { requestId: '2', job: { jobId, state: 'JOB_STATE_CANCELLED' } },
    ]);
  });

  it('ends an idle stream of submissions itself when it stops', async () => {
    const coordinator = await coordinatorAt();
    const stream = jobsAt(await coordinator.start('127.0.0.1:0')).submitStream();
    const outcome = messagesOf(stream).next().catch(codeOf);
    await once(stream, 'metadata');
    await coordinator.stop();
    expect(await outcome).toBe('SHUTTING_DOWN');
  });

  it('a start that fails (its port is taken) can be stopped, and leaves the directory free', async () => {
    const other = await coordinatorAt();
    const taken = await other.start('127.0.0.1:0');
    const elsewhere = mkdtempSync(join(tmpdir(), 'synod-coordinator-'));
    try {
      const durable = await openDurable(options({ directory: elsewhere }), time);
      const failing = new Coordinator({
        ...time,
        durable,
        security: SECURITY,
        directory: elsewhere,
        address: taken,
        version: 'test',
        featureLevel: MAX_FEATURE_LEVEL,
        discovery: { nodeStore: 'embedded', consul: undefined } as never,
        die: () => undefined,
      });
      await expect(failing.start(taken)).rejects.toMatchObject({ code: 'addressInUse' });
      await failing.stop();
      const again = await openDurable(options({ directory: elsewhere }), time);
      await closeDurable(again);
    } finally {
      rmSync(elsewhere, { recursive: true, force: true });
    }
  });

  describe('its data directory', () => {
    const members = [
      { id: 'c1', address: 'a:1' },
      { id: 'c2', address: 'b:2' },
    ];
    const open = async (changes: Partial<DurableOptions>) => {
      const durable = await openDurable(options(changes), time);
      await closeDurable(durable);
      return durable;
    };

    it('belongs to one node and one group: another id, other members are refused; naming none is fine', async () => {
      const first = await open({ initialMembers: members });
      await expect(open({ id: 'c2', initialMembers: members })).rejects.toMatchObject({ facts: { option: 'id' } });
      const other = [...members, { id: 'c3', address: 'c:3' }];
      await expect(open({ initialMembers: other })).rejects.toMatchObject({ facts: { option: 'initial-members' } });
      const restarted = await open({});
      expect(restarted.roster.members).toMatchObject(members);
      expect(restarted.log.incarnation).toBeGreaterThan(first.log.incarnation);
    });

    it('uses the addresses in the options when all members have moved', async () => {
      await open({ initialMembers: members });
      const moved = members.map(({ id }) => ({ id, address: `${id}.new:1` }));
      const { roster } = await open({ initialMembers: moved });
      expect(roster.others).toMatchObject([{ id: 'c2', address: 'c2.new:1' }]);
      // `relocated` holds the members' new addresses that are ready to be written to the replicated log. A new address
      // from the command-line options is added only after the member has been reached at that address.
      expect(roster.relocated.size).toBe(0);
      roster.foundAt('c2', 'c2.new:1');
      expect([...roster.relocated]).toEqual([['c2', 'c2.new:1']]);
    });

    it('derives the cluster id from the name and the members: equal within a group, different between groups', async () => {
      const ids = await Promise.all(
        [{}, { id: 'c2' }, { clusterName: 'other' }, { initialMembers: members.slice(0, 1) }].map(async (changes) => {
          const own = mkdtempSync(join(tmpdir(), 'synod-coordinator-'));
          try {
            const { log } = await open({ directory: own, initialMembers: members, ...changes });
            return log.identity.clusterId;
          } finally {
            rmSync(own, { recursive: true, force: true });
          }
        }),
      );
      expect(ids[1]).toBe(ids[0]);
      expect(new Set(ids).size).toBe(3);
    });
  });
});
