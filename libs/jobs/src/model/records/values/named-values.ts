// Lists the values that records name. These lists decide how long a value stays and who may download it, so a new field
// with a `ValueRef` must be added here. A list may have the same value more than once.
import type { AttemptEnd, JobRecord, JobSpec, Task, WorkflowTask } from '../jobs/job.js';
import type { Journal, JournalEntry } from '../journals/journal.js';
import type { ValueRef } from './value-ref.js';
import type { ChildNote, KeptValues } from '../workflows/workflow.js';

export const NO_VALUES: readonly ValueRef[] = [];

/** A workflow may have thousands of steps, and the runs of a schedule share them. */
const valuesOfWorkflows = new WeakMap<WorkflowTask['steps'], readonly ValueRef[]>();

/** Returns the payloads that a job, its steps and its `onFailure` job name. */
export function valuesOf({ task, onFailure }: Pick<JobSpec, 'task' | 'onFailure'>): readonly ValueRef[] {
  const own = valuesOfTask(task);
  return onFailure === undefined ? own : joinValues(own, valuesOfTask(onFailure.task));
}

/** Returns all values that a job names: in its spec, its attempts, its journal and its notes about child jobs. */
export function valuesOfJob(job: Pick<JobRecord, 'spec' | 'attempts' | 'journal' | 'parts'>): readonly ValueRef[] {
  return joinValues(ownValuesOf(job.spec, job), job.parts?.notes.flatMap(valuesOfNote) ?? NO_VALUES);
}

interface JobProgress {
  readonly attempts: readonly { readonly end: AttemptEnd | undefined }[];
  readonly journal?: Journal | undefined;
}

/** Like {@link valuesOfJob}, without the notes. It allocates nothing for a job without values. */
export function ownValuesOf(spec: JobSpec, { attempts, journal }: JobProgress): readonly ValueRef[] {
  let values = joinValues(valuesOf(spec), valuesOfJournal(journal));
  if (journal?.submitted?.payloadRef) values = joinValues(values, [journal.submitted.payloadRef]);
  for (const { end } of attempts) if (end !== undefined) values = joinValues(values, valuesOfEnd(end));
  return values;
}

/** Returns the result and the outputs of an attempt. */
export function valuesOfEnd({ resultRef, outputs }: AttemptEnd): readonly ValueRef[] {
  return joinValues(resultRef ? [resultRef] : NO_VALUES, outputs?.map(({ value }) => value) ?? NO_VALUES);
}

/** Returns the payload of the last restart, the results of the steps and of the called jobs, and the messages' data. */
export function valuesOfJournal(journal: Journal | undefined): readonly ValueRef[] {
  if (journal === undefined) return NO_VALUES;
  const values = journal.payloadRef ? [journal.payloadRef] : [];
  for (const entry of journal.entries) for (const value of valuesOfEntry(entry)) values.push(value);
  for (const { dataRef } of journal.mailbox ?? []) if (dataRef !== undefined) values.push(dataRef);
  return values;
}

export function valuesOfEntry({ valueRef, children, messages }: JournalEntry): readonly ValueRef[] {
  if (valueRef !== undefined) return [valueRef];
  if (messages !== undefined) return messages.flatMap(({ dataRef }) => dataRef ?? []);
  return children?.flatMap(({ resultRef }) => resultRef ?? []) ?? NO_VALUES;
}

/** Returns the values that a parent keeps for one child job, including those of a step's items. */
export function valuesOfNote(note: ChildNote): readonly ValueRef[] {
  const journaled = valuesOfJournal(note.journal);
  const own = note.values === undefined ? journaled : joinValues(journaled, note.values.flatMap(valuesOfKept));
  return joinValues(own, note.tasks?.notes.flatMap(valuesOfNote) ?? NO_VALUES);
}

function valuesOfKept({ result, outputs = [] }: KeptValues): readonly ValueRef[] {
  return [...(result ? [result] : []), ...outputs.map(({ value }) => value)];
}

export function joinValues(first: readonly ValueRef[], second: readonly ValueRef[]): readonly ValueRef[] {
  if (second.length === 0) return first;
  return first.length === 0 ? second : first.concat(second);
}

function valuesOfTask(task: Task): readonly ValueRef[] {
  if (task.kind === 'handler') return task.payloadRef ? [task.payloadRef] : NO_VALUES;
  if (task.kind !== 'workflow') return NO_VALUES;
  let values = valuesOfWorkflows.get(task.steps);
  if (values === undefined) {
    values = task.steps.flatMap(({ job }) => valuesOfTask(job.task));
    valuesOfWorkflows.set(task.steps, values);
  }
  return values;
}
