import { isDeepStrictEqual } from 'node:util';
import { ChildStates, RUN_SIGNAL_KEYS_LEVEL, stepsOf } from '@synod/jobs';
import type { JobId, JobRecord, JobsView, Task, TasksRecord } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import { isAcceptedSignal } from '../observed-entry.js';
import type { ObservedCommand, ObservedEntry } from '../observed-entry.js';

type Values = Record<string, string>;
type Children = Pick<TasksRecord, 'size' | 'states' | 'notes'>;

/** Follows the approvals of runs at every level, from commands, replies and the runs' records. */
export class ApprovalChecker implements LogChecker {
  /** The keys of the signals that were accepted, each after the full name of its step. */
  private readonly usedKeys = new Set<string>();
  /** The parameters with which each run has finished last. */
  private readonly values = new Map<JobId, Values>();

  learnCommand({ body, reply }: ObservedCommand, entry: ObservedEntry): void {
    if (body.type !== 'signalJob' || !isAcceptedSignal(reply) || entry.levelBefore < RUN_SIGNAL_KEYS_LEVEL) return;
    const name = fullName(body.jobId, entry);
    if (body.key === undefined || name === undefined) return;
    const use = `${name}.${body.part} ${body.key}`;
    expectThat(!this.usedKeys.has(use), 'a signal with a key is accepted once for its step, in any retry', use);
    this.usedKeys.add(use);
  }

  learn(entry: ObservedEntry): void {
    for (const event of entry.events) if (event.type === 'jobReopened') this.checkRetry(event.jobId, entry);
    for (const event of entry.events) {
      const job = event.type === 'jobFinished' && event.part === undefined ? entry.findJob(event.jobId) : undefined;
      if (job?.parts !== undefined) this.values.set(job.jobId, valuesOf(job));
    }
  }

  private checkRetry(runId: JobId, entry: ObservedEntry): void {
    const before = this.values.get(runId);
    const run = entry.view.job(runId);
    this.values.delete(runId);
    if (before === undefined || run?.parts === undefined || mayHaveApprovedAgain(entry, runId)) return;
    if (isDeepStrictEqual(before, valuesOf(run))) return;
    const standing = givenApprovals(entry.view, runId, run.spec.task, stepsOf(run.spec).length > 0, run.parts);
    expectThat(standing.length === 0, 'no approval stands for other parameters', `${runId}: ${standing.join(' ')}`);
  }
}

function fullName(jobId: JobId, entry: ObservedEntry): string | undefined {
  const job = entry.findJob(jobId);
  if (job?.part === undefined) return job?.jobId;
  const outer = fullName(job.part.parent, entry);
  return outer && `${outer}.${job.part.index}`;
}

/** Returns the paths of the approvals that have succeeded among `children`. `jobId` is empty if their parent has no job. */
function givenApprovals(view: JobsView, jobId: JobId, task: Task, areSteps: boolean, children: Children): string[] {
  if (task.kind !== 'workflow') return [];
  const states = new ChildStates(children.size, children.states);
  return Array.from({ length: children.size }, (_, index) => {
    const step = areSteps ? task.steps[index] : undefined;
    const own = step?.job.task ?? task;
    if (own.kind === 'wait') return own.schedule === undefined && states.get(index) === 'succeeded' ? [`${index}`] : [];
    const live = view.liveChild(jobId, index);
    const inner = live?.parts ?? children.notes.find((note) => note.index === index)?.tasks;
    const hasItems = (step?.items ?? step?.forEach) !== undefined;
    const inside = inner === undefined ? [] : givenApprovals(view, live?.jobId ?? '', own, !hasItems, inner);
    return inside.map((path) => `${index}.${path}`);
  }).flat();
}

/** Whether the entry has a mark or a signal with or after its first retry of the run. */
function mayHaveApprovedAgain({ commands }: ObservedEntry, runId: JobId): boolean {
  const first = commands.findIndex(({ body }) => body.type === 'retryJob' && body.jobId === runId);
  return commands.some(({ body, reply }, index) => {
    const marks = body.type === 'retryJob' && body.jobId === runId && body.markedSteps !== undefined;
    return index >= first && (marks || isAcceptedSignal(reply));
  });
}

function valuesOf({ spec }: JobRecord): Values {
  return Object.fromEntries(spec.inputs?.params?.map(({ name, value }) => [name, value]) ?? []);
}
