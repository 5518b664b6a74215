import { assert } from '@synod/base';
import type { JobId, JobState } from '../jobs/job.js';
import type { JobEntry } from '../jobs/state/job-entry.js';
import type { PartState } from './child-states.js';
import type { ChildrenEntry } from './children-entry.js';
import { MAX_ITEMS, MAX_RESULT_UNITS } from './records.js';
import type { ChildPlace } from './records.js';
import { asJson, resultText } from './result-values.js';
import { graphOf } from './step-graph.js';

export type ParentEntry = JobEntry & { readonly parts: ChildrenEntry };

const MAX_REASON_CHARACTERS = 200;

export function hasChildren(job: JobEntry): job is ParentEntry {
  return job.parts !== undefined;
}

/** The parents that run, and what their parts tell them. It follows from the jobs and is no part of the state of its own. */
export class Parents {
  readonly running = new Map<JobId, ParentEntry>();
  /** Those that the command at hand has changed; `advanceParents` empties it. */
  readonly changed = new Set<ParentEntry>();

  /** Of a part that has not ended. */
  of({ parent }: ChildPlace): ParentEntry {
    const found = this.running.get(parent);
    assert(found !== undefined, 'W1 a parent outlives its child jobs', () => parent);
    return found;
  }

  /** A worker has the job now, or no longer. Nothing happens unless it is a part. */
  childMoved({ part }: JobEntry, state: PartState): void {
    if (part === undefined) return;
    const parent = this.of(part);
    parent.parts.states.set(part.index, state);
    this.changed.add(parent);
  }

  /** A part is about to end. Gives the state in which it does: it fails when later steps can't be given its result. */
  childEnds(job: JobEntry, part: ChildPlace, wanted: JobState): JobState {
    const parent = this.of(part);
    const problem =
      wanted === 'succeeded' && this.isResultRead(parent, part) ? keepResult(parent.parts, part, job) : '';
    if (problem !== '') job.cancelReason = problem;
    const final = problem === '' ? wanted : 'failed';
    if (final === 'succeeded') parent.parts.end(part.index, final, '');
    else parent.parts.end(part.index, final === 'cancelled' ? final : 'failed', reasonOf(job, final));
    this.changed.add(parent);
    return final;
  }

  private isResultRead({ parts, part: outer }: ParentEntry, { index }: ChildPlace): boolean {
    if (parts.steps.length > 0) return graphOf(parts.steps).behind[index]?.length !== 0;
    return outer !== undefined && parts.states.size <= MAX_ITEMS && this.isResultRead(this.of(outer), outer);
  }
}

/** Gives what is wrong; empty when it is kept. */
function keepResult(parts: ChildrenEntry, { index }: ChildPlace, job: JobEntry): string {
  const result = job.parts === undefined ? resultText(job.attempts.at(-1)?.end?.result ?? '') : joined(job.parts);
  if (result === undefined) return 'its result is not UTF-8: later steps take text or JSON';
  if (parts.resultUnits + result.length > MAX_RESULT_UNITS) {
    return `the results of its workflow would pass ${MAX_RESULT_UNITS} characters: keep large data in a store, and pass its address`;
  }
  if (result !== '') parts.note(index, { result });
  return '';
}

function joined(parts: ChildrenEntry): string {
  const { size } = parts.states;
  if (size > MAX_ITEMS) return '';
  return `[${Array.from({ length: size }, (_, index) => asJson(parts.noteOf(index).result)).join()}]`;
}

function reasonOf({ cancelReason, parts, attempts }: JobEntry, final: JobState): string {
  if (final === 'expired') return 'no worker started it in time';
  const end = attempts.at(-1)?.end;
  return (cancelReason || parts?.failure || end?.message || end?.outcome || '').slice(0, MAX_REASON_CHARACTERS);
}
