import { assert } from '@synod/base';
import { scheduleCharge } from '../model/tables/backlog/memory-charges.js';
import { parseJobId } from '../model/records/jobs/job-id.js';
import { JobsError, levelUnsupported } from '../record-declarations/jobs-error.js';
import { sweepKey } from '../model/records/jobs/sweep.js';
import { KeyBucket } from '../model/tables/queues/key-rates.js';
import { KeySetup } from '../model/tables/queues/key-setup.js';
import type { StateRecord } from '../model/rows/state-record.js';
import type { JobsOptions } from '../model/records/options.js';
import { MAX_KEPT_DECISIONS } from '../model/records/schedules/schedule.js';
import { damaged, readOne } from '../record-declarations/shape.js';
import { areDifferentStates } from '../model/rows/state-hash.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';
import { COUNTERS_KEY, parseCheckpointKey } from '../model/rows/checkpoint-keys.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { JobsState, stateCounters } from '../model/jobs-state.js';
import type { StateCounters } from '../model/jobs-state.js';
import type { WorkerEntry, WorkerRow } from '../model/tables/workers/worker-entry.js';
import { check, requireRestored } from './checks.js';
import { JobsOfCheckpoint } from './restore-jobs.js';
import type { RestoreChecks } from './restore-jobs.js';
import { pendingLossOf } from '../features/workers/abandoned-attempts.js';

/**
 * Rebuilds the state from checkpoint records, which may arrive in any order. Once all have arrived, `finish` links the
 * restored objects to each other and rebuilds the ordered lists. Invalid data throws `imageDamaged`.
 */
export class StateRestore {
  private readonly state: JobsState;
  private counters: StateCounters | undefined = undefined;
  private readonly jobs: JobsOfCheckpoint;
  private readonly offline: WorkerEntry[] = [];
  private readonly keyBuckets: KeyBucket[] = [];
  private readonly keySetups: KeySetup[] = [];
  private readonly orders: number[] = [];
  private readonly steps = this.link();
  private isFinished = false;

  constructor(
    private readonly options: JobsOptions,
    private readonly slot: number,
    checks: RestoreChecks,
  ) {
    this.state = new JobsState(options);
    this.jobs = new JobsOfCheckpoint(this.state, checks);
  }

  add({ key, value }: StateRecord): void {
    try {
      if (key === COUNTERS_KEY) this.addCounters(value);
      else this.addPage(key, value);
    } catch (error) {
      throw asCheckpointDamage(key, error);
    }
  }

  /** Does a bounded part of the work of `finish`. Returns true while work is left. */
  step(): boolean {
    return this.steps.next().done !== true;
  }

  /** Returns the restored state. If `stateHash` is given, throws when the restored state has a different hash. */
  finish(stateHash: string | undefined): JobsState {
    assert(!this.isFinished, 'a state is restored once');
    this.isFinished = true;
    while (this.step()) continue;
    const { state } = this;
    state.backlog.memory.unwrittenBytes = 0;
    const restored = state.digest();
    if (stateHash === undefined || !areDifferentStates(restored, stateHash)) return state;
    throw checkpointDamaged('', `its state hash is ${restored}, not ${stateHash}`);
  }

  /** Links the restored objects and builds their indexes, pausing after each slice of the work. */
  private *link(): Generator<void> {
    const { state, counters } = this;
    if (counters === undefined) throw checkpointDamaged(COUNTERS_KEY, 'is missing');
    state.restoreCounters(counters);
    this.finishOrders(counters.orderCounter);
    yield* state.jobs.finishRestore();
    this.finishActive(counters.tokenCounter);
    yield* this.finishQueues();
    state.applied.finishRestore();
    yield* this.finishChildren();
    yield* state.keys.finishRestore();
    yield* state.keyReservations.finishRestore();
    yield* state.keptJobs.finishRestore();
    state.keyDrops.finishRestore();
    state.writes.finishRestore();
    state.stampFloors.finishRestore();
    state.sweeps.finishRestore();
    state.orphanedJobs.finishRestore();
    state.secrets.finishRestore();
    state.deletions.finishRestore();
    for (const table of [state.audit, state.notifications, state.incidents, state.outbox, state.staged, state.workdays])
      table.finishRestore();
    if (!state.bundles.isConsistent()) throw checkpointDamaged('', 'a bundle or one of its chunks is missing');
    state.deliveries.finishRestore();
    yield* state.values.finishRestore();
    state.valueUploads.finishRestore();
    state.runValues.finishRestore();
  }

  private addCounters(value: unknown): void {
    const { options } = this;
    const counters = readOne(stateCounters, value);
    check(this.counters === undefined, 'is there twice');
    check(counters.slot === this.slot, `is of slot ${counters.slot}, not ${this.slot}`);
    check(counters.groupId === options.groupId, `is of group ${counters.groupId}`);
    check(counters.generation === options.generation, `is of generation ${counters.generation}`);
    check(counters.featureLevel >= 1, 'has no feature level');
    if (counters.featureLevel > options.maxFeatureLevel)
      throw levelUnsupported(counters.featureLevel, options.maxFeatureLevel);
    this.counters = counters;
  }

  private addPage(key: string, value: unknown): void {
    const { rows, keys, keyReservations, nodes, queues, limits, sessions, schedules, bundles } = this.state;
    const { letter, number } = parseCheckpointKey(key) ?? { letter: '', number: 0 };
    const isNew = ((): boolean => {
      switch (letter) {
        case 'j':
          return this.jobs.restorePage(number, value);
        case 'k':
          return rows.keys.restore(number, value, (row) => {
            this.orders.push(row.order);
            return requireRestored(keys.earlier.restore(row));
          });
        case 'kb':
          return rows.keyBlocks.restore(number, value, (row) => requireRestored(keys.pools[row.kind].restore(row)));
        case 'kd':
          return rows.keyDrops.restore(number, value, (row) => requireRestored(this.state.keyDrops.restore(row)));
        case 'kj':
          return rows.keptJobs.restore(number, value, (row) => requireRestored(this.state.keptJobs.restore(row)));
        case 'kr':
          return rows.keyReservations.restore(number, value, (row) => requireRestored(keyReservations.restore(row)));
        case 'h':
          return rows.hold.restore(number, value, (row) => requireRestored(this.state.held.restore(row)));
        case 'm':
          return rows.members.restore(number, value, (row) => requireRestored(this.state.members.restore(row)));
        case 'n':
          return rows.nodes.restore(number, value, (row) => {
            this.orders.push(row.registeredOrder);
            return requireRestored(nodes.restore(row));
          });
        case 'q':
          return rows.queues.restore(number, value, (row) =>
            requireRestored(row.members === undefined ? queues.restore(row) : limits.restore(row)),
          );
        case 'qk':
          return rows.keySetups.restore(number, value, (row) => {
            const keySetup = new KeySetup(row.queue, row.key, row.settings);
            this.keySetups.push(keySetup);
            return keySetup;
          });
        case 'l':
          return rows.keyBuckets.restore(number, value, (row) => {
            const bucket = new KeyBucket(row.queue, row.key, row.level);
            this.keyBuckets.push(bucket);
            return bucket;
          });
        case 'z':
          return rows.deliveries.restore(number, value, (row) => this.state.deliveries.restore(row));
        case 's':
          return rows.sessions.restore(number, value, (row) => requireRestored(sessions.restore(row)));
        case 'se':
          return rows.secrets.restore(number, value, (row) => requireRestored(this.state.secrets.restore(row)));
        case 't':
          return rows.schedules.restore(number, value, (row) => {
            check(row.ledger.length <= MAX_KEPT_DECISIONS, 'has too many decisions');
            for (const { jobId } of row.ledger) {
              check(jobId === undefined || parseJobId(jobId) !== undefined, 'has a decision without its job');
            }
            const schedule = requireRestored(schedules.restore(row));
            bundles.retain(schedule.job);
            for (const { sha256 } of row.kept?.bundles ?? []) bundles.keep(sha256, row.scheduleId);
            this.state.backlog.memory.scheduleBytes += scheduleCharge(schedule.job, schedule.rules);
            return schedule;
          });
        case 'w':
          return rows.workers.restore(number, value, (row) => this.restoreWorker(row));
        case 'wa':
          return rows.orphanedJobs.restore(number, value, (row) =>
            requireRestored(this.state.orphanedJobs.restore(row)),
          );
        case 'wf':
          return rows.stampFloors.restore(number, value, (row) => requireRestored(this.state.stampFloors.restore(row)));
        case 'wr':
          return rows.writes.restore(number, value, (row) => requireRestored(this.state.writes.restore(row)));
        case 'u':
          return rows.audit.restore(number, value, (row) => this.state.audit.restore(row));
        case 'i':
          return rows.incidents.restore(number, value, (row) => requireRestored(this.state.incidents.restore(row)));
        case 'r':
          return rows.applied.restore(number, value, (row) => requireRestored(this.state.applied.restore(row)));
        case 'o':
          return rows.outbox.restore(number, value, (row) => requireRestored(this.state.outbox.restore(row)));
        case 'p':
          return rows.staged.restore(number, value, (row) => requireRestored(this.state.staged.restore(row)));
        case 'v':
          return rows.notifications.restore(number, value, (row) =>
            requireRestored(this.state.notifications.restore(row)),
          );
        case 'vb':
          return rows.valueBlocks.restore(number, value, (row) => requireRestored(this.state.values.restore(row)));
        case 'vr':
          return rows.runValues.restore(number, value, (row) => requireRestored(this.state.runValues.restore(row)));
        case 'vs':
          return rows.valueStore.restore(number, value, (row) => requireRestored(this.state.valueStore.restore(row)));
        case 'vu':
          return rows.valueUploads.restore(number, value, (row) =>
            requireRestored(this.state.valueUploads.restore(row)),
          );
        case 'c':
          return rows.sweeps.restore(number, value, (row) => requireRestored(this.state.sweeps.restore(row)));
        case 'd':
          return rows.workdays.restore(number, value, (row) => requireRestored(this.state.workdays.restore(row)));
        case 'dj':
          return rows.deletions.restore(number, value, (row) => this.state.deletions.restore(row));
        case 'dp':
          return rows.purges.restore(number, value, (row) =>
            requireRestored(this.state.deletions.restoreProgress(row)),
          );
        case 'e':
          return rows.backlog.restore(number, value, (row) => requireRestored(this.state.backlog.restore(row)));
        case 'f':
          return rows.archives.restore(number, value, (row) => requireRestored(bundles.restoreArchive(row)));
        case 'g':
          return rows.chunks.restore(number, value, (row) => bundles.restoreChunk(row));
        case 'td':
          return rows.dayRevisions.restore(number, value, (row) =>
            requireRestored(this.state.dayRevisions.restore(row)),
          );
        case 'tu':
          return rows.runUses.restore(number, value, (row) => requireRestored(this.state.runUses.restore(row)));
        case 'tr':
          return rows.timeResets.restore(number, value, (row) => requireRestored(this.state.timeResets.restore(row)));
        case 'x':
          return rows.access.restore(number, value, (row) => requireRestored(this.state.access.restoreMode(row)));
        case 'xs':
          return rows.sso.restore(number, value, (row) => requireRestored(this.state.access.restoreSso(row)));
        case 'y':
          return rows.tokens.restore(number, value, (row) => requireRestored(this.state.access.restoreToken(row)));
        default:
          throw damaged('has a key of an unknown kind');
      }
    })();
    check(isNew, 'is no page, or there twice');
  }

  private restoreWorker(row: WorkerRow): WorkerEntry {
    check((row.offlineOrder === 0) === (row.state === 'online'), 'has a state that its order denies');
    const worker = requireRestored(this.state.workers.restore(row));
    if (worker.offlineOrder > 0) this.offline.push(worker);
    return worker;
  }

  /**
   * Rebuilds the ordered lists of finished jobs and of offline workers. Each item has an order number, which gives its
   * place in its list. A single counter issues all order numbers, including those of registered nodes and idempotency
   * keys, and `lastOrder` is that counter's latest value. Throws if a number appears twice or exceeds `lastOrder`.
   */
  private finishOrders(lastOrder: number): void {
    const { state, offline } = this;
    const { finished } = this.jobs;
    finished.sort((left, right) => left.finishedOrder - right.finishedOrder);
    offline.sort((left, right) => left.offlineOrder - right.offlineOrder);
    const places = [
      finished.map((job) => job.finishedOrder),
      offline.map((worker) => worker.offlineOrder),
      this.orders,
    ];
    const orders = places.flat().sort((left, right) => left - right);
    const areRising = orders.every((order, at) => order > (orders[at - 1] ?? 0) && order <= lastOrder);
    if (!areRising) throw checkpointDamaged('', 'a place in an order is taken twice, or was not given out');
    state.jobs.restoreFinished(finished);
    state.workers.restoreOffline(offline);
  }

  /** Attaches active attempts to their workers in fencing token order, which is the order of assignment. */
  private finishActive(lastToken: number): void {
    const { state } = this;
    const active = this.jobs.active.sort((left, right) => tokenOf(left) - tokenOf(right));
    let previous = 0;
    for (const job of active) {
      const { workerId, workerIncarnation, fencingToken } = job.activeAttempt as AttemptEntry;
      const worker = state.workers.get(workerId);
      const isMinted = fencingToken.counter > previous && fencingToken.counter <= lastToken;
      const isHeld = worker?.state === 'online' && worker.incarnation === workerIncarnation;
      const awaitsLoss = pendingLossOf(state, workerId) !== undefined;
      if (!isMinted || worker === undefined || !(isHeld || awaitsLoss))
        throw checkpointDamaged(job.jobId, 'has an active attempt that its worker denies');
      previous = fencingToken.counter;
      worker.restoreActive(job);
      state.workers.prefetched.add(worker, job);
      state.workers.suspects.add(workerId, job);
      state.activeByQueue.add(job.spec.queue, workerId);
    }
  }

  private *finishChildren(): Generator<void> {
    for (const [at, job] of this.jobs.liveChildren.entries()) {
      if (at % this.options.maxJobsPerSlice === 0) yield;
      const { parent = '', index = 0 } = job.part ?? {};
      const live = this.state.parents.running.get(parent)?.parts.live;
      if (live === undefined || live.has(index))
        throw checkpointDamaged(job.jobId, 'is a child job that its parent does not list');
      live.set(index, job);
      if (job.journal?.waitsFor !== undefined) this.state.parents.childSuspended(job);
    }
  }

  /**
   * Rebuilds each queue's limits and turns per `limitKey`. All jobs must be restored first,
   * because whether a job has to wait depends on the other jobs with the same `limitKey`.
   */
  private *finishQueues(): Generator<void> {
    const { state } = this;
    for (const [at, keySetup] of this.keySetups.entries()) {
      if (at % this.options.maxJobsPerSlice === 0) yield;
      const setup = state.limiterOf(keySetup.queue)?.setup;
      if (!setup?.allowsKeySettings || !state.keySetups.file(setup, keySetup)) {
        throw checkpointDamaged('', `queue ${keySetup.queue} has a key's settings twice, or doesn't track its keys`);
      }
    }
    for (const [at, bucket] of this.keyBuckets.entries()) {
      if (at % this.options.maxJobsPerSlice === 0) yield;
      if (state.limiterOf(bucket.queue)?.rates?.restore(bucket) !== true) {
        throw checkpointDamaged('', `queue ${bucket.queue} has a token bucket twice, or without a rate per key`);
      }
    }
    state.limits.finishRestore();
    // A queue that has lost its settings and its jobs exists until its sweep ends.
    for (const { action, name } of state.sweeps.all()) if (action === 'reindex') state.queues.ensure(name);
    for (const entry of state.queues.entries()) {
      const leftToSweep = state.sweeps.get(sweepKey({ action: 'reindex', name: entry.queue }))?.remaining;
      if (!entry.groupsKeys && !entry.isFair && leftToSweep === undefined) continue;
      entry.clearIndexes();
      while (entry.unindexed !== undefined) {
        entry.indexSlice(this.options.maxJobsPerSlice, { skipped: leftToSweep });
        yield;
      }
      entry.unindexed = leftToSweep;
    }
  }
}

/** Turns `recordDamaged` into `imageDamaged` with the record's key. Other errors are returned unchanged. */
export function asCheckpointDamage(key: string, error: unknown): unknown {
  const isDamage = error instanceof JobsError && error.facts.code === 'recordDamaged';
  return isDamage ? checkpointDamaged(key, error.facts.problem) : error;
}

export function checkpointDamaged(key: string, problem: string): JobsError {
  return new JobsError(
    { code: 'imageDamaged', key, problem },
    `The checkpoint of the applied state is damaged (${key === '' ? '' : `record ${key}: `}${problem}).`,
  );
}

function tokenOf(job: JobEntry): number {
  return (job.activeAttempt as AttemptEntry).fencingToken.counter;
}
