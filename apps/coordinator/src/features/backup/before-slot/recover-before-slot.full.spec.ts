import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Entry } from '@synod/consensus';
import { decodeCommands } from '@synod/contracts';
import { MAX_FEATURE_LEVEL, mintJobId } from '@synod/jobs';
import type { Command, JobSpec, JobsStateMachine } from '@synod/jobs';
import { newMachine } from '../../../kernel/replica/replication.js';
import { replaceCheckpoint } from '../../../kernel/state/replace-checkpoint.js';
import { ReplicatedState } from '../../../kernel/state/replicated-state.js';
import { closeDurable, openDurable } from '../../../kernel/storage/data-directory.js';
import { aSpec, aWorker } from '../../../testing/basics.spec-support.js';
import { recoverGroup } from '../recover-group.js';
import type { RecoverOptions } from '../recover-group.js';
import { encoded, entryOf, memberOptions, REAL_MODULES, writeMember } from '../stopped-members.spec-support.js';

const ONCE = aSpec({ mode: 'atMostOnce' });
const idOf = (slot: number, index = 0) => mintJobId(0, slot, index);
const submit = (...specs: readonly JobSpec[]): Command => ({ type: 'submitJobs', specs, idempotencyKey: '' });
const cancel = (jobId: string): Command => ({ type: 'cancelJob', jobId, reason: '' });
const assign = (jobId: string): Command => ({
  type: 'assignJobs',
  assignments: [{ jobId, jobRevision: 1, workerId: 'w1', workerIncarnation: 1 }],
});
/** A command that every state machine throws on, because it belongs to another group. */
const poison = () => encoded({ type: 'advanceTime' }, { groupId: 1 });

/** Slot 1 sets the cluster up, and slot 2 submits a plain job and two `atMostOnce` jobs. */
const start = (): Entry[] => [
  entryOf({ type: 'setFeatureLevel', level: 12 }, { type: 'openAgentSession', worker: aWorker('w1'), held: [] }),
  entryOf(submit(aSpec(), ONCE, ONCE)),
];

describe('recovery to the state before a slot', () => {
  let root: string;
  let printed: string;
  /** A server that stands in for the members that have stopped. It closes every connection at once. */
  let gone: Server;

  beforeAll(async () => {
    gone = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => gone.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => new Promise((resolve) => gone.close(resolve)));
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'synod-before-slot-'))));
  afterEach(() => rmSync(root, { recursive: true }));

  const optionsOf = (id: string) => memberOptions(root, id, `127.0.0.1:${(gone.address() as AddressInfo).port}`);

  /** Lets a stopped member apply its entries, write its history and checkpoint, and trim its log. */
  async function applyAt(id: string, entries: readonly Entry[], trimmedThroughSlot = 0): Promise<void> {
    const durable = await openDurable(optionsOf(id), REAL_MODULES);
    const state = new ReplicatedState(newMachine(MAX_FEATURE_LEVEL), decodeCommands);
    state.onApplied(({ slot, retired }) => durable.history.retired(slot, retired));
    entries.forEach((entry, index) => state.apply(index + 1, entry));
    await replaceCheckpoint(durable.checkpoint, state.machine);
    await durable.log.append([{ kind: 'trimmed', throughSlot: trimmedThroughSlot }]);
    await closeDurable(durable);
  }

  /** Recovers c1, and returns its new state and those of the jobs `lookedUp` that are in its history. */
  async function recover(
    changes: Partial<RecoverOptions>,
    lookedUp: readonly string[] = [],
  ): Promise<{ machine: JobsStateMachine; finished: readonly string[] }> {
    printed = '';
    const print = (text: string): void => void (printed += text);
    const modules = { ...REAL_MODULES, featureLevel: MAX_FEATURE_LEVEL, security: { insecure: true } as never, print };
    const durable = await recoverGroup({ ...optionsOf('c1'), survivors: [], acceptLoss: false, ...changes }, modules);
    const finished = lookedUp.filter((jobId) => durable.history.find(jobId) !== undefined);
    await closeDurable(durable);
    return { machine: durable.checkpointed as JobsStateMachine, finished };
  }

  it('needs no --accept-loss if the entry throws, keeps nothing of that entry, and lists all that it leaves out', async () => {
    const entries = [...start(), entryOf(cancel(idOf(2)), poison()), entryOf(assign(idOf(2, 1)), submit(aSpec()))];
    const directory = await writeMember(optionsOf('c1'), entries, 2);
    const { machine } = await recover({ beforeSlot: 3 });
    expect(machine.counts()).toMatchObject({ ready: 3, cancelled: 0 });
    expect(machine.hold?.recovery).toEqual({ beforeSlot: 3, assigned: { jobs: [{ jobId: idOf(2, 1) }], runs: [] } });
    expect(machine.lastFencingToken.counter).toBeGreaterThan(entries.length);
    const listing = readFileSync(join(directory, 'before-recovery-1', 'omitted-entries.txt'), 'utf8');
    expect(listing.split('\n').slice(1, -1)).toEqual([
      `  slot 3: cancelJob (job ${idOf(2)}) from coordinator c2`,
      '  slot 3: advanceTime from coordinator c2',
      `  slot 4: assignJobs (job ${idOf(2, 1)}) from coordinator c2`,
      '  slot 4: submitJobs (1 job in queue default) from coordinator c2',
    ]);
    expect(printed).toContain(listing);
    expect(existsSync(join(directory, 'before-recovery-1', 'log', 'identity'))).toBe(true);
    await expect(recover({ beforeSlot: 3 })).rejects.toThrow('start without --recover and --before-slot');
  });

  it('gets past an entry that cannot be decoded, without failing jobs that nothing assigned', async () => {
    await writeMember(optionsOf('c1'), [...start(), entryOf(Buffer.from([2, 0]))]);
    const { machine } = await recover({ beforeSlot: 3 });
    expect(machine.hold).toMatchObject({ lostAfterMs: 0, recovery: { assigned: { jobs: [] } } });
  });

  it('names the slot to recover before, if --recover or a later slot runs into an entry that throws', async () => {
    await writeMember(optionsOf('c1'), [...start(), entryOf(poison()), entryOf(submit(aSpec()))]);
    for (const beforeSlot of [undefined, 4]) {
      await expect(recover({ beforeSlot })).rejects.toThrow(/slot 3 .*advanceTime from .*recover --before-slot 3`/);
    }
  });

  it('needs --accept-loss if the entry applies, and names the revocations that are left out', async () => {
    const token = {
      tokenId: 't1',
      name: 'deploy',
      hash: 'h',
      role: 'admin',
      queues: [],
      expiresAtMs: undefined,
    } as const;
    const entries = [
      ...start(),
      entryOf({ type: 'createToken', token }),
      entryOf({ type: 'revokeToken', tokenId: 't1' }),
    ];
    const directory = await writeMember(optionsOf('c1'), entries);
    await expect(recover({ beforeSlot: 4 })).rejects.toThrow(/applies slot 4 without an error.*--accept-loss/);
    expect(existsSync(join(directory, 'before-recovery-1'))).toBe(false);
    await recover({ beforeSlot: 4, acceptLoss: true });
    expect(printed).toContain('Token t1 (deploy) stays valid. Revoke it again: synod token revoke t1');
  });

  it('needs --accept-loss if another member has got past the entry that throws here', async () => {
    await writeMember(optionsOf('c1'), [...start(), entryOf(poison())]);
    const applied = [...start(), entryOf(submit(aSpec()))];
    const other = await writeMember(optionsOf('c2'), applied);
    await applyAt('c2', applied);
    await expect(recover({ beforeSlot: 3, survivors: [other] })).rejects.toThrow(
      'c2 has applied the log through slot 3',
    );
  });

  it('needs --accept-loss if a member ran another version, and then treats all jobs as assigned', async () => {
    const node = { nodeId: 'c3', address: 'a:1', incarnation: 1, labels: {}, capacity: 0, ttlMs: 10_000 };
    const register = entryOf({ type: 'registerNode', node: { ...node, kind: 'coordinator', version: '0.0.1' } });
    await writeMember(optionsOf('c1'), [...start(), register, entryOf(poison())]);
    await expect(recover({ beforeSlot: 4 })).rejects.toThrow('c3 ran version 0.0.1');
    expect((await recover({ beforeSlot: 4, acceptLoss: true })).machine.hold?.recovery).toEqual({ beforeSlot: 4 });
  });

  it('takes an entry that this member lacks from another one, and refuses without it', async () => {
    const entries = [...start(), entryOf(submit(aSpec())), entryOf(poison())];
    await writeMember(optionsOf('c1'), [...entries.slice(0, 2), undefined, entries[3]], 2);
    const other = await writeMember(optionsOf('c2'), entries.slice(0, 3));
    await expect(recover({ beforeSlot: 4 })).rejects.toThrow('slot 3 is missing or damaged here');
    await expect(recover({ beforeSlot: 5 })).rejects.toThrow('log ends at slot 4');
    expect((await recover({ beforeSlot: 4, survivors: [other] })).machine.counts().ready).toBe(4);
  });

  it('goes back behind the checkpoint and the history if the log is whole', async () => {
    const entries = [...start(), entryOf(cancel(idOf(2, 0))), entryOf(cancel(idOf(2, 1)))];
    const directory = await writeMember(optionsOf('c1'), entries);
    await applyAt('c1', entries);
    const { machine, finished } = await recover({ beforeSlot: 4, acceptLoss: true }, [idOf(2, 0), idOf(2, 1)]);
    expect(finished).toEqual([idOf(2, 0)]);
    expect(machine.job(idOf(2, 1))?.state).toBe('ready');
    expect(existsSync(join(directory, 'before-recovery-1', 'history'))).toBe(true);
  });

  it('names the earliest possible slot if the checkpoint is too new and the log was trimmed', async () => {
    const entries = [...start(), entryOf(cancel(idOf(2)))];
    await writeMember(optionsOf('c1'), [...entries, entryOf(poison())]);
    await applyAt('c1', entries, 1);
    await expect(recover({ beforeSlot: 3, acceptLoss: true })).rejects.toThrow('allows is --before-slot 4');
    expect((await recover({ beforeSlot: 4 })).machine.counts().cancelled).toBe(1);
  });

  it('waits for a job that was assigned on submission, and takes its report as a sign that it was acknowledged', async () => {
    const specs = [aSpec({ lostAfterMs: 70_000 })];
    const proposedWorker = { workerId: 'w1', workerIncarnation: 1 };
    const start13 = [...start(), entryOf({ type: 'setFeatureLevel', level: 13 })];
    const attempt = { jobId: idOf(4), attempt: 1, fencingToken: { generation: 0, counter: 1 } };
    const reports = [{ ...attempt, startedAtMs: 1, finishedAtMs: undefined, end: undefined }];
    await writeMember(optionsOf('c1'), [
      ...start13,
      entryOf({ type: 'submitJobs', specs, idempotencyKey: '', proposedWorker }, poison()),
      entryOf({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports }),
    ]);
    await expect(recover({ beforeSlot: 4 })).rejects.toThrow('a leader has assigned jobs that they created');
    expect((await recover({ beforeSlot: 4, acceptLoss: true })).machine.hold?.lostAfterMs).toBe(70_000);
  });

  it('waits for a job that an omitted report assigned in its refill', async () => {
    const assignments = [{ jobId: idOf(3), jobRevision: 1, workerId: 'w1', workerIncarnation: 1 }];
    const refill = { assignments, rivalsHash: 0 };
    await writeMember(optionsOf('c1'), [
      ...start(),
      entryOf({ type: 'submitJobs', specs: [aSpec({ lostAfterMs: 70_000 })], idempotencyKey: '' }),
      entryOf({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [], refill }, poison()),
    ]);
    expect((await recover({ beforeSlot: 4, acceptLoss: true })).machine.hold?.lostAfterMs).toBe(70_000);
  });

  it('traces an assigned job that the omitted entries created back to its workflow or schedule', async () => {
    const steps = [
      { name: 'a', needs: {}, job: aSpec() },
      { name: 'b', needs: { a: 'finished' }, job: ONCE },
    ];
    const workflow = aSpec({ task: { kind: 'workflow', steps } });
    const spec = {
      timing: '',
      job: ONCE,
      overlap: 'skip',
      catchUp: 'latest',
      catchUpWindowMs: 0,
      jitterMs: 0,
    } as const;
    const kept = [...start(), entryOf(submit(workflow), { type: 'setSchedule', scheduleId: 's', spec, paused: false })];
    const state = new ReplicatedState(newMachine(MAX_FEATURE_LEVEL), decodeCommands);
    kept.forEach((entry, index) => state.apply(index + 1, entry));
    const due = {
      scheduleId: 's',
      revision: state.view.schedule('s')?.revision ?? 0,
      afterMs: 1,
      nominalMs: [5],
      more: false,
    };
    await writeMember(optionsOf('c1'), [
      ...kept,
      entryOf(cancel(idOf(3, 1)), encoded({ type: 'fireSchedules', due: [due] }, { stampMs: 5 })),
      entryOf(assign(idOf(4, 0)), assign(idOf(4, 1))),
    ]);
    await expect(recover({ beforeSlot: 4 })).rejects.toThrow('a leader has assigned jobs that they created');
    const { machine } = await recover({ beforeSlot: 4, acceptLoss: true });
    expect(machine.hold?.recovery?.assigned).toEqual({
      jobs: [{ jobId: idOf(3), part: 1 }],
      runs: [{ scheduleId: 's', nominalMs: 5 }],
    });
  });
});
