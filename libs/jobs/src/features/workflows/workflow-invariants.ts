import { assert } from '@synod/base';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobsState } from '../../model/jobs-state.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { takesSignalOnly } from '../../model/records/schedules/upstreams.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { takesKeyFromItem } from '../../services/parameters/limit-key-paths.js';

/**
 * Checks the invariants of parent jobs (workflows and arrays) and their child jobs:
 *
 * - W1: A parent finishes only after its children, and tracks every child that has not finished.
 * - W2: A running parent is waiting for a child, for a timer, for its turn or for a day that holds a step back.
 * - W3: An array never runs more than `maxRunning` children at once.
 * - W4: An unfinished `wait` step waits for its signal or a run, and has no signal yet. Any other job that
 *   waits for a signal is a suspended handler.
 * - W5: An unfinished job with `limitKeyFrom` has its key, unless its items have keys of their own.
 */
export function checkWorkflows({ jobs, parents }: JobsState): void {
  assert(parents.changed.size === 0, 'W2 each command advances the parents that it changed');
  for (const job of jobs.values()) {
    const { part, jobId, state } = job;
    assert(
      parents.running.has(jobId) === (hasChildren(job) && state === 'running'),
      'W1 running parents are known',
      () => jobId,
    );
    if (hasChildren(job)) checkParent(job);
    if (FINAL_JOB_STATES.has(state)) continue;
    checkLimitKey(job);
    if (part === undefined) continue;
    const { parts } = parents.of(part);
    const { live, states } = parts;
    const reason = takesSignalOnly(job.spec.task) ? 'signal' : 'scheduleRun';
    const isSuspended = job.journal?.waitsFor !== undefined;
    const awaitsSignal = !isSuspended && job.waitReason === reason && parts.noteOf(part.index).signal === undefined;
    assert(awaitsSignal === (job.spec.task.kind === 'wait'), 'W4 a wait step waits for its signal', () => jobId);
    const expected = state === 'assigned' || state === 'running' ? 'running' : 'ready';
    assert(
      live.get(part.index) === job && states.get(part.index) === expected,
      'W1 a parent knows its child jobs',
      () => jobId,
    );
  }
}

function checkLimitKey(job: JobEntry): void {
  const { specWithoutPackedPayload: spec, jobId } = job;
  if (spec.limitKeyFrom === undefined || (hasChildren(job) && takesKeyFromItem(spec))) return;
  assert(spec.limitKey !== undefined, 'W5 a job has the key that it asks for', () => jobId);
}

function checkParent({ parts, state, spec, jobId }: ParentEntry): void {
  const { live, states, resumeAtMs } = parts;
  assert(states.counts.ready + states.counts.running === live.size, 'W1 each active child has a job', () => jobId);
  assert(
    (state === 'running') ===
      (live.size > 0 || resumeAtMs > 0 || parts.turn === 'wanted' || parts.heldBack !== undefined),
    'W2 a parent that runs waits for something',
    () => jobId,
  );
  // An item with a paused key gives up its place, but keeps its job.
  const placed = takesKeyFromItem(spec) ? states.counts.running : live.size;
  assert(placed <= (spec.array?.maxRunning || Infinity), 'W3 an array keeps to its maxRunning', () => jobId);
}
