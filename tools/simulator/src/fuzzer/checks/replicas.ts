import { isDeepStrictEqual } from 'node:util';
import { assert } from '@synod/base';
import type { AppliedEntry, CheckedJobsStateMachine, JobId, JobRecord, JobsView } from '@synod/jobs';
import { jobsInState, KEYS } from '../world.js';
import { checkSortedJobs } from './sorted-jobs.js';

/** An entry that both replicas have just applied. */
export interface ReplicatedEntry {
  readonly machine: CheckedJobsStateMachine;
  readonly applied: AppliedEntry;
  readonly twin: CheckedJobsStateMachine;
  readonly appliedByTwin: AppliedEntry;
  /** Also finds the jobs that have left the state. */
  readonly findJob: (jobId: JobId) => JobRecord | undefined;
}

/** Runs the checks that read the whole state, or need the twin. They are too slow for the simulator. */
export function checkReplicas({ machine, applied, twin, appliedByTwin, findJob }: ReplicatedEntry): void {
  // The invariants include that the incremental state hash equals one computed from scratch.
  machine.checkInvariants();
  assertSame(
    withSortedRecalls(applied),
    withSortedRecalls(appliedByTwin),
    'a restored replica gives the same replies, events and retired jobs',
  );
  assert(twin.stateHash() === machine.stateHash(), 'a restored replica has the same state hash');
  checkSortedJobs(twin, findJob);
}

/** The order of an entry's recalls may differ between replicas. */
export function withSortedRecalls(applied: AppliedEntry): object {
  return { ...applied, recalls: applied.recalls?.map(canonicalJson).sort() };
}

/** Compares what the state hash doesn't cover: the indexes and counts that a replica rebuilds when it restarts. */
export function checkSameQueries(machine: JobsView, twin: JobsView): void {
  const restored = queriesOf(twin);
  for (const [name, answer] of Object.entries(queriesOf(machine))) {
    assertSame(answer, restored[name], `a restored replica has the same ${name}`);
  }
}

function queriesOf(view: JobsView): Record<string, unknown> {
  const readyJobs = Array.from(view.readyClasses(), (ready) => [ready.classKey, [...ready.jobs()]] as const);
  return {
    jobs: jobsInState(view),
    counts: view.counts(),
    'ready jobs': Object.fromEntries(readyJobs),
    'next due time': view.nextDueMs,
    workers: [...view.workers(), ...podsByName(view)].map((worker) => [worker, view.activeAttempts(worker.workerId)]),
    'recalled workers': view.workers().map(({ workerId }) => view.prefetching.isBeingRecalled(workerId)),
    suspects: Object.fromEntries(
      Array.from(view.isolation.suspectsByWorker(), ([id, limits]) => [id, limits.sort((left, right) => left - right)]),
    ),
    queues: view.queues(),
    'limit keys': view
      .queues()
      .map(({ queue }) => KEYS.map((key) => [view.queueKeys.get(queue, key), view.queueKeys.load(queue, key)])),
    'named limits': view.limits.all().map((limit) => [limit, KEYS.map((key) => view.limits.keys.get(limit.name, key))]),
    schedules: view.listSchedules('', 100).map((schedule) => [schedule, view.scheduleJobs(schedule.scheduleId)]),
    backlog: view.backlog(),
    'usage of values': view.values.usage(),
    nodes: view.nodes(),
  };
}

/** The order of fields is irrelevant, and an undefined field equals a missing one. */
export function assertSame(expected: unknown, actual: unknown, invariant: string): void {
  if (isDeepStrictEqual(expected, actual)) return;
  const left = canonicalJson(expected);
  const right = canonicalJson(actual);
  assert(left === right, invariant, () => {
    let index = 0;
    while (left[index] === right[index]) index += 1;
    const around = (text: string) => text.slice(Math.max(0, index - 200), index + 200);
    return `\n  ${around(left)}\nbut\n  ${around(right)}`;
  });
}

function canonicalJson(value: unknown): string {
  return JSON.stringify([value], (_, field: unknown) => {
    if (typeof field !== 'object' || field === null || Array.isArray(field)) return field;
    return Object.fromEntries(Object.entries(field).sort(([left], [right]) => (left < right ? -1 : 1)));
  });
}

function podsByName(view: JobsView) {
  return view.claimedPods().toSorted((left, right) => left.workerId.localeCompare(right.workerId));
}
