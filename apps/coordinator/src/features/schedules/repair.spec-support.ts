import { backfillScheduleFromWire } from '@synod/contracts';
import { CHILD_JOBS_LABEL, featureLabels, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobRecord, ScheduleRecord } from '@synod/jobs';
import { services } from '@synod/wire';
import type { WireBackfillScheduleRequestInput, WireScheduleSpecInput } from '@synod/wire';
import { TestState } from '../../testing/basics.spec-support.js';
import type { BackfillResult } from './backfill-report.js';
import { backfill } from './backfill.js';
import type { BackfillModules } from './backfill.js';
import { ScheduleTimes } from './schedule-times.js';
import { setScheduleCommand } from './set-schedule.js';

const { SetSchedule, BackfillSchedule } = services.ScheduleService.service;

export const march = (day: number) => `2026-03-${String(day).padStart(2, '0')}`;

/** A workflow whose last step needs all of these waits. */
export function afterWaits(
  ...waits: readonly { schedule: string; daysBefore?: number; throughDaysBefore?: number }[]
): NonNullable<WireScheduleSpecInput['job']> {
  const steps = waits.map((wait, index) => ({ name: `wait${index}`, job: { wait } }));
  const needs = Object.fromEntries(steps.map(({ name }) => [name, 'succeeded']));
  return { workflow: { steps: [...steps, { name: 'work', needs, job: { exec: { command: 'true' } } }] } };
}

/** Lists a plan's runs as `schedule day`, with the hour if `withHours` is set. */
export function runsOf({ plan }: BackfillResult, withHours = false): string[] {
  return plan.flatMap(({ scheduleId, runs }) =>
    runs.map(({ date, nominalMs }) => {
      const hour = withHours ? ` ${new Date(nominalMs).getUTCHours()}h` : '';
      return `${scheduleId} ${Number(date.slice(8))}${hour}`;
    }),
  );
}

/** Drives the state machine through backfills of March 2026. Its history keeps nothing, so the state has to do. */
export class Repairs {
  readonly state = new TestState();
  readonly commands: Command[] = [];
  private readonly retired = new Map<JobId, JobRecord>();

  constructor(level = MAX_FEATURE_LEVEL) {
    this.state.nowMs = Date.UTC(2026, 2, 25);
    this.apply({ type: 'setFeatureLevel', level });
    const labels = { [CHILD_JOBS_LABEL]: '', ...featureLabels(['params']) };
    const worker = { workerId: 'w1', incarnation: 1, labels, capacity: 4, runsExec: true, handlers: [] };
    this.apply({ type: 'openAgentSession', worker: { ...worker, version: '', host: '' }, held: [] });
  }

  get view() {
    return this.state.machine;
  }

  apply(command: Command): CommandReply {
    this.commands.push(command);
    const { replies, retired } = this.state.apply(command);
    for (const job of retired) this.retired.set(job.jobId, job);
    return replies[0] as CommandReply;
  }

  /** Returns the record of a job, even if it has left the state. */
  recordOf(jobId: JobId = ''): JobRecord | undefined {
    return this.view.job(jobId) ?? this.retired.get(jobId);
  }

  retry(jobId: JobId): void {
    const ended = this.view.job(jobId) === undefined ? this.retired.get(jobId) : undefined;
    expect(this.apply({ type: 'retryJob', jobId, ifRevision: undefined, ...(ended && { ended }) })).toMatchObject({
      type: 'jobChanged',
    });
  }

  /** Sets a schedule, which is paused and by default daily. With an empty `cron`, it runs only on request. */
  async define(scheduleId: string, changes: WireScheduleSpecInput = {}): Promise<void> {
    expect(this.apply(await this.definition(scheduleId, changes))).toMatchObject({ type: 'scheduleChanged' });
  }

  /** Returns the command that `define` applies. */
  async definition(scheduleId: string, { cron = '0 3 * * *', ...changes }: WireScheduleSpecInput): Promise<Command> {
    const spec = { ...(cron && { cron }), job: { exec: { command: 'true' } }, ...changes };
    const request = SetSchedule.requestDeserialize(SetSchedule.requestSerialize({ scheduleId, spec, paused: true }));
    const { command } = await setScheduleCommand({ view: this.view, readPoint: () => Promise.resolve() }, request);
    return command;
  }

  backfill(
    scheduleId: string,
    from: string,
    through: string,
    changes: WireBackfillScheduleRequestInput = {},
    modules: Partial<BackfillModules> = {},
  ): Promise<BackfillResult> {
    const { view } = this;
    const request = BackfillSchedule.requestSerialize({ scheduleId, from, through, ...changes });
    const defaults: BackfillModules = {
      view,
      times: new ScheduleTimes(view),
      archive: { async *since() {}, notKept: () => undefined },
      nowMs: this.state.nowMs,
      maySee: () => true,
      pace: () => Promise.resolve(),
      propose: (command) => Promise.resolve(this.apply(command)),
    };
    return Promise.resolve().then(() =>
      backfill(
        { ...defaults, ...modules },
        view.schedule(scheduleId) as ScheduleRecord,
        backfillScheduleFromWire(BackfillSchedule.requestDeserialize(request)),
      ),
    );
  }

  /** Backfills these days of March, and runs all that can run. */
  async complete(scheduleId: string, first: number, last = first): Promise<void> {
    await this.backfill(scheduleId, march(first), march(last));
    this.work();
  }

  /** Runs jobs until none is ready. Those in the queue `failing` fail, and those in the queue `except` stay. */
  work({ failing, except }: { readonly failing?: string; readonly except?: string } = {}): void {
    for (let job = this.nextReady(except); job !== undefined; job = this.nextReady(except)) {
      this.finish(job.jobId, job.spec.queue === failing ? 'failed' : 'succeeded');
    }
  }

  /** Lists the outdated runs that nothing has replaced, as `schedule day`. */
  outdated(): string[] {
    return [...this.view.scheduleIds()].sort().flatMap((scheduleId) =>
      this.view
        .outdatedRuns(scheduleId)
        .filter(({ outdated }) => !outdated.replaced)
        .map(({ date }) => `${scheduleId} ${Number(date.slice(8))}`),
    );
  }

  firedCount(scheduleId: string): number {
    return this.view.schedule(scheduleId)?.counts.fired ?? 0;
  }

  private nextReady(except: string | undefined): JobRecord | undefined {
    while ((this.view.nextDueMs ?? Infinity) <= this.state.nowMs + 1) {
      this.state.nowMs += 1;
      this.apply({ type: 'advanceTime' });
    }
    const ready = this.view.listJobs({ states: ['ready'], queue: '', childJobs: true }, undefined, 100);
    return ready.findLast(({ spec }) => spec.queue !== except);
  }

  finish(jobId: JobId, outcome: 'succeeded' | 'failed' | 'cancelled', whileAssigned?: () => void): void {
    const job = () => this.view.job(jobId) as JobRecord;
    const assignment = { jobId, jobRevision: job().revision, workerId: 'w1', workerIncarnation: 1 };
    this.apply({ type: 'assignJobs', assignments: [assignment] });
    whileAssigned?.();
    const { attempt, fencingToken } = job().attempts.at(-1) as JobRecord['attempts'][number];
    const { nowMs } = this.state;
    const end = { outcome, exitCode: 0, signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };
    const report = { jobId, attempt, fencingToken, startedAtMs: nowMs, finishedAtMs: nowMs, end };
    this.apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
  }
}

/** Puts a workflow's last step into a queue, so that a test can single it out. */
export function workingIn(queue: string, job: ReturnType<typeof afterWaits>): ReturnType<typeof afterWaits> {
  const steps = job.workflow?.steps?.map((step) =>
    step.name === 'work' ? { ...step, job: { ...step.job, queue } } : step,
  );
  return { workflow: { steps: steps ?? [] } };
}
