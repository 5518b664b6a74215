import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeCommands, decodeStateRecord } from '@synod/contracts';
import { beginJobsRestore, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { JobsStateMachine } from '@synod/jobs';
import { systemClock, systemTimers } from '@synod/observability';
import { newMemoryCheckpointDisk, openMemoryCheckpointStore } from '@synod/storage';
import { quiet } from '../../testing/basics.spec-support.js';
import { recoverState } from '../state/load-state.js';
import { ReplicatedState } from '../state/replicated-state.js';
import { openDurable } from './data-directory.js';
import type { Durable } from './data-directory.js';
import { writeOldDirectory } from './old-directory.spec-support.js';
import { newMachine } from '../replica/replication.js';

describe('a data directory of version 0.1', () => {
  let directory: string;
  let durable: Durable;

  const open = async (): Promise<void> => {
    durable = await openDurable(
      { directory, id: 'c1', address: '127.0.0.1:17401', clusterName: 'nights', initialMembers: undefined },
      { clock: systemClock, timers: systemTimers, logger: quiet },
    );
  };
  const close = async (): Promise<void> => {
    await durable.snapshots.close();
    await Promise.all([durable.checkpoint.close(), durable.history.stop(), durable.log.close()]);
  };

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'synod-old-'));
    writeOldDirectory(directory);
    await open();
  });

  afterEach(async () => {
    await close();
    rmSync(directory, { recursive: true });
  });

  const recovered = async (checkpoint: Durable['checkpoint']): Promise<JobsStateMachine> => {
    const state = new ReplicatedState(newMachine(MAX_FEATURE_LEVEL), decodeCommands);
    await recoverState({
      log: durable.log,
      checkpoint,
      state,
      logger: quiet,
      restoring: {
        clock: systemClock,
        decode: decodeStateRecord,
        begin: (slot) => beginJobsRestore({ groupId: 0, maxFeatureLevel: MAX_FEATURE_LEVEL }, slot),
      },
      written: () => durable.history.written(),
    });
    return state.machine;
  };

  it('opens, and its checkpoint plus the later entries give the same state as the whole log', async () => {
    const fromCheckpoint = await recovered(durable.checkpoint);
    await close();
    await open();
    const again = await recovered(durable.checkpoint);
    await close();
    await open();
    const fromLog = await recovered(openMemoryCheckpointStore({ disk: newMemoryCheckpointDisk() }));
    expect(fromCheckpoint.appliedSlot).toBeGreaterThan(50);
    expect([fromCheckpoint.stateHash(), again.stateHash()]).toEqual([fromLog.stateHash(), fromLog.stateHash()]);
  });

  it('keeps its jobs, queue limits, schedules, and a worker with a running attempt', async () => {
    const state = await recovered(durable.checkpoint);
    const jobs = state.listJobs({ states: [], queue: '' }, undefined, 100);
    expect(jobs.map((job) => [job.state, job.spec.task.kind, job.spec.queue].join(' '))).toEqual([
      'ready exec default',
      'ready exec default',
      'succeeded exec default',
      'cancelled exec default',
      'succeeded exec default',
      'failed exec reports',
      'ready exec later',
      'failed exec default',
      'failed exec reports',
      'succeeded exec default',
      'running exec default',
      'ready handler default',
      'waiting http default',
      'ready exec default',
      'waiting exec default',
      'succeeded exec default',
      'failed exec reports',
    ]);
    const [running, later] = ['j00000000000m0000', 'j00000000000g0000'].map((jobId) => state.job(jobId));
    expect(running?.attempts).toMatchObject([{ workerId: 'w1', state: 'running' }]);
    expect(later?.spec).toMatchObject({
      priority: 7,
      startToCloseTimeoutMs: 300_000,
      task: {
        command: 'echo',
        args: ['later'],
        env: { X: '1' },
        limits: { ulimits: [{ name: 'nofile', soft: 1024, hard: 1024 }] },
      },
    });
    expect(state.job('j00000000000t0003')?.spec.task).toMatchObject({ args: ['Ærø ☃ "quoted"'] });
    expect(state.queue('later')?.paused).toBe(true);
    expect(state.queue('reports')?.settings).toMatchObject({ maxRunning: 4, lostAfterMs: 5_000 });
    expect(state.listSchedules('', 9).map(({ scheduleId, ledger }) => [scheduleId, ledger.length > 3])).toEqual([
      ['nightly', false],
      ['often', true],
    ]);
    expect(state.workers()).toMatchObject([{ workerId: 'w1', scheduling: 'draining', activeAttempts: 1 }]);
  });
});

it("a start under another member's id is refused before the old directory is converted", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-old-'));
  try {
    writeOldDirectory(directory);
    const filesBefore = readdirSync(directory, { recursive: true });
    const opening = openDurable(
      { directory, id: 'c2', address: '127.0.0.1:17401', clusterName: 'nights', initialMembers: undefined },
      { clock: systemClock, timers: systemTimers, logger: quiet },
    );
    await expect(opening).rejects.toMatchObject({ facts: { option: 'id' } });
    expect(readdirSync(directory, { recursive: true })).toEqual(filesBefore);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
