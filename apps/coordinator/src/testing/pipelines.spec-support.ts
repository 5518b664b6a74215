import { featureLabels, MAX_FEATURE_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, JobId, JobRecord, ScheduleRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import type { WireJobSpecInput, WireScheduleSpecInput } from '@synod/wire';
import { setCaller } from '../api/access/caller.js';
import type { Caller } from '../api/access/caller.js';
import { datesOf, dayTimesField, ScheduleTimes, setScheduleCommand } from '../features/schedules/index.js';
import type { HistoryHorizon } from '../kernel/history/history-horizons.js';
import { DEFAULT_HISTORY_LIMITS, History } from '../kernel/history/history.js';
import { quiet, TestState } from './basics.spec-support.js';

const { SetSchedule } = services.ScheduleService.service;

/** Returns a time in March 2026, in UTC. */
export const march = (day: number, hour = 0): number => Date.UTC(2026, 2, day, hour);

/** Returns a call whose token covers these queues, or all queues. */
export function aCall(...queues: string[]): CallContext {
  const call = { remainingMs: Infinity, signal: new AbortController().signal } as CallContext;
  setCaller(call, { queues } as unknown as Caller);
  return call;
}

/** Returns a workflow whose only step waits for a schedule. */
export function waitingFor(wait: NonNullable<WireJobSpecInput['wait']>, queue = 'reports'): WireJobSpecInput {
  return { queue, workflow: { steps: [{ name: 'input', job: { queue, wait } }] } };
}

/** A state machine and its history, on which tests define schedules and decide how their runs end. */
export class TestPipelines {
  readonly state = new TestState();
  readonly view = this.state.machine;
  history = newHistory();
  private horizon: HistoryHorizon | undefined;

  constructor(featureLevel = MAX_FEATURE_LEVEL) {
    this.state.nowMs = march(1);
    this.apply({ type: 'setFeatureLevel', level: featureLevel });
    const labels = featureLabels(['params']);
    const worker = {
      workerId: 'w1',
      incarnation: 1,
      labels,
      capacity: 4,
      runsExec: true,
      handlers: [],
      version: '',
      host: '',
    };
    this.apply({ type: 'openAgentSession', worker, held: [] });
  }

  /** The modules that the RPCs about runs need. */
  get modules() {
    return {
      view: this.view,
      reads: { pass: () => Promise.resolve() } as never,
      history: {
        list: this.history.list.bind(this.history),
        horizon: () => this.horizon,
        timeSlices: this.history.timeSlices,
      },
      findJob: (jobId: JobId) => Promise.resolve(this.view.job(jobId) ?? this.history.find(jobId)),
      lastLossMs: () => undefined,
      wallMs: () => this.state.nowMs,
    };
  }

  apply(command: Command): void {
    const { retired, replies } = this.state.apply(command);
    this.history.retired(this.view.appliedSlot, retired);
    expect(replies[0]).not.toMatchObject({ type: 'refused' });
  }

  async define(scheduleId: string, given: WireScheduleSpecInput): Promise<void> {
    const spec = { job: { queue: 'sales', exec: { command: 'true' } }, ...given };
    const request = SetSchedule.requestDeserialize(SetSchedule.requestSerialize({ scheduleId, spec }));
    this.apply((await setScheduleCommand({ view: this.view, readPoint: () => Promise.resolve() }, request)).command);
  }

  /** Moves the time forward, and pauses the schedules, so that all of their past times are due. */
  pauseAt(nowMs: number): void {
    this.state.nowMs = nowMs;
    for (const { scheduleId } of this.view.listSchedules('', 100)) {
      this.apply({ type: 'pauseSchedule', scheduleId, paused: true, reason: '' });
    }
  }

  /** Creates the run for a time, and returns its id. A command ends with `outcome`, or else stays unfinished. */
  run(scheduleId: string, timeMs: number, outcome?: 'succeeded' | 'failed', params?: Record<string, string>): JobId {
    const { view } = this;
    const record = view.schedule(scheduleId) as ScheduleRecord;
    const dates = datesOf(record, [timeMs]);
    this.state.nowMs += 1;
    this.apply({
      type: 'backfillSchedule',
      scheduleId,
      revision: record.revision,
      nominalMs: [timeMs],
      overlap: 'allowAll',
      dates,
      ...(params && { params }),
      // At an old level, this stands for a run that an early release has created without the times of its day.
      ...(view.featureLevel >= MIN_SERVING_LEVEL && dayTimesField(view, new ScheduleTimes(view), record, dates)),
    });
    const jobId = view.schedule(scheduleId)?.ledger.at(-1)?.jobId as JobId;
    if (outcome !== undefined) this.end(jobId, outcome);
    return jobId;
  }

  /** Drops all finished runs, as a full history does. */
  dropHistory(): void {
    this.history = newHistory();
    this.horizon = { completeFromMs: this.state.nowMs, setting: 'historyJobs' };
  }

  private end(jobId: JobId, outcome: 'succeeded' | 'failed'): void {
    const job = () => this.view.job(jobId) as JobRecord;
    const assignment = { jobId, jobRevision: job().revision, workerId: 'w1', workerIncarnation: 1 };
    this.apply({ type: 'assignJobs', assignments: [assignment] });
    const { attempt, fencingToken } = job().attempts.at(-1) as JobRecord['attempts'][number];
    const end = { outcome, exitCode: 0, signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };
    const { nowMs } = this.state;
    const report = { jobId, attempt, fencingToken, startedAtMs: nowMs, finishedAtMs: nowMs, end };
    this.apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
  }
}

function newHistory(): History {
  const clock = new VirtualClock();
  const modules = { clock, timers: clock, logger: quiet, groupId: 0, limits: DEFAULT_HISTORY_LIMITS };
  return new History(new MemoryHistoryStore(), modules);
}
