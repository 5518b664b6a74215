import { isDeepStrictEqual } from 'node:util';
import { assert } from '@synod/base';
import { ChildStates, RUN_SIGNAL_KEYS_LEVEL, stepsOf } from '@synod/jobs';
import type { CommandReply, JobId, JobRecord, JobsView, SignalJob, Task, TasksRecord } from '@synod/jobs';
import type { LogEntry } from '../handlers/job-changes.js';

type FindJob = (jobId: JobId) => JobRecord | undefined;
type Children = Pick<TasksRecord, 'size' | 'states' | 'notes'>;

/** Follows the approvals of runs at every level, from commands, replies and the runs' records. */
export class ApprovalsModel {
  /** The keys of the signals that were accepted, each after the full name of its step. */
  private readonly usedKeys = new Set<string>();

  constructor(
    private readonly view: JobsView,
    private readonly findJob: FindJob,
  ) {}

  /** Throws an `InvariantViolation` if the entry has taken a repeated signal for a new one. */
  checkSignals({ commands, isResent, applied }: LogEntry, levelBefore: number): void {
    for (const [index, { body }] of commands.entries()) {
      if (isResent[index] || body.type !== 'signalJob') continue;
      if (isAcceptedSignal(applied.replies[index]) && levelBefore >= RUN_SIGNAL_KEYS_LEVEL) this.useKey(body);
    }
  }

  /** Checks the runs that the entry has retried with other parameters. `findBefore` has not seen the entry. */
  checkRetries(entry: LogEntry, findBefore: FindJob): void {
    for (const event of entry.applied.events) {
      if (event.type !== 'jobReopened' || mayHaveApprovedAgain(entry, event.jobId)) continue;
      const before = findBefore(event.jobId);
      const run = this.view.job(event.jobId);
      if (before === undefined || run?.parts === undefined || isDeepStrictEqual(valuesOf(before), valuesOf(run)))
        continue;
      const standing = this.givenApprovals(run.jobId, run.spec.task, stepsOf(run.spec).length > 0, run.parts);
      assert(
        standing.length === 0,
        'no approval stands for other parameters',
        () => `${run.jobId}: ${standing.join(' ')}`,
      );
    }
  }

  private useKey({ jobId, part, key }: SignalJob): void {
    const name = this.fullName(jobId);
    if (key === undefined || name === undefined) return;
    const use = `${name}.${part} ${key}`;
    assert(!this.usedKeys.has(use), 'a signal with a key is accepted once for its step, in any retry', () => use);
    this.usedKeys.add(use);
  }

  private fullName(jobId: JobId): string | undefined {
    const job = this.findJob(jobId);
    if (job?.part === undefined) return job?.jobId;
    const outer = this.fullName(job.part.parent);
    return outer && `${outer}.${job.part.index}`;
  }

  /** Returns the paths of the approvals that have succeeded among `children`. `jobId` is empty if their parent has no job. */
  private givenApprovals(jobId: JobId, task: Task, areSteps: boolean, children: Children): string[] {
    if (task.kind !== 'workflow') return [];
    const states = new ChildStates(children.size, children.states);
    return Array.from({ length: children.size }, (_, index) => {
      const step = areSteps ? task.steps[index] : undefined;
      const own = step?.job.task ?? task;
      if (own.kind === 'wait')
        return own.schedule === undefined && states.get(index) === 'succeeded' ? [`${index}`] : [];
      const live = this.view.liveChild(jobId, index);
      const inner = live?.parts ?? children.notes.find((note) => note.index === index)?.tasks;
      const hasItems = (step?.items ?? step?.forEach) !== undefined;
      const inside = inner === undefined ? [] : this.givenApprovals(live?.jobId ?? '', own, !hasItems, inner);
      return inside.map((path) => `${index}.${path}`);
    }).flat();
  }
}

function isAcceptedSignal(reply: CommandReply | undefined): boolean {
  return reply?.type === 'jobSignalled' && (reply.outcome === 'delivered' || reply.outcome === 'kept');
}

/** Whether the entry has a mark or a signal with or after its first retry of the run. */
function mayHaveApprovedAgain({ commands, applied }: LogEntry, runId: JobId): boolean {
  const first = commands.findIndex(({ body }) => body.type === 'retryJob' && body.jobId === runId);
  return commands.some(({ body }, index) => {
    const marks = body.type === 'retryJob' && body.jobId === runId && body.markedSteps !== undefined;
    return index >= first && (marks || isAcceptedSignal(applied.replies[index]));
  });
}

function valuesOf({ spec }: JobRecord): Record<string, string> {
  return Object.fromEntries(spec.inputs?.params?.map(({ name, value }) => [name, value]) ?? []);
}
