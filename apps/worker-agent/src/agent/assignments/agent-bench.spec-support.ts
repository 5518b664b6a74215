import type { Logger } from '@synod/base';
import type { AttemptRef, JobSpec } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import type { ContainerHost } from '../containers/container-host.js';
import type { AgentMessage, AttemptEnding, AttemptProcess } from '../../shared/protocol/guard-protocol.js';
import type { PreparationFailure } from '../preparation/directory-preparer.js';
import type { SpoolRecord } from '../storage/spool-records.js';
import type { AttemptFiles } from '../storage/attempt-files.js';
import { NO_TAILS, type ReportedEnding } from '../../shared/reports/attempt-report.js';
import { tokenText } from './start-order.js';
import { WorkerAgent } from './worker-agent.js';

const log: Logger = { debug: noop, info: noop, warn: noop, error: noop, child: () => log };

function noop(): void {}

export const ref = (jobId: string, counter: number): AttemptRef => ({
  jobId,
  attempt: 1,
  fencingToken: { generation: 1, counter },
});

export const spec = (rest: Partial<JobSpec> = {}): JobSpec => ({
  task: { kind: 'exec', command: 'true', args: [], env: {}, cwd: '', stdin: '', user: '' },
  queue: 'default',
  labels: {},
  workerLabels: {},
  placement: 'leastLoaded',
  placementKey: '',
  mode: 'oneLiveHolder',
  lostAfterMs: 10_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 5_000,
  maxLostAttempts: 10,
  ...rest,
});

export const processOf = ({ jobId, attempt, fencingToken }: AttemptRef): AttemptProcess => ({
  key: `${jobId}.${attempt}`,
  jobId,
  attempt,
  fencingToken: tokenText(fencingToken),
  leaseMs: 9_300,
  pid: 1,
  identity: 'boot/1',
  startedAtMs: 50,
});

export const ENDED: AttemptEnding = {
  outcome: 'succeeded',
  exitCode: 0,
  signal: '',
  message: '',
  startedAtMs: 50,
  finishedAtMs: 60,
};

/** A worker agent with a fake guard, clock and disk. */
export class Bench {
  nowMs = 100_000;
  readonly timers = new VirtualClock();
  connected = true;
  readonly sent: AgentMessage[] = [];
  readonly spooled = new Map<string, SpoolRecord>();
  readonly orphans: string[] = [];
  /** The attempts whose files the agent has started to prepare, by job id. */
  readonly preparing = new Map<string, { signal: AbortSignal; finish(failure?: PreparationFailure): void }>();
  /** The attempts whose values the agent has started to store, by job id. */
  readonly storing = new Map<string, { signal: AbortSignal; finish(ending: ReportedEnding): void }>();
  readonly removedInputs: string[] = [];
  readonly hurried: string[] = [];
  doubts = 0;
  /** Why the host can't run jobs, or undefined if it can. */
  problem: string | undefined;
  readonly agent: WorkerAgent;

  constructor(capacity = 10, recovered: readonly [string, SpoolRecord][] = [], containers?: ContainerHost) {
    for (const [key, record] of recovered) this.spooled.set(key, record);
    const spool = {
      recover: () => new Map(this.spooled),
      put: (key: string, record: SpoolRecord) => Promise.resolve(this.spooled.set(key, record) !== undefined),
      delete: (key: string) => Promise.resolve(void this.spooled.delete(key)),
    };
    const files = {
      tails: () => NO_TAILS,
      ending: noop,
      keepEnding: noop,
      process: () => null,
      unfinished: () => [],
      keys: () => [],
    };
    this.agent = new WorkerAgent(
      { workerId: 'w1', capacity },
      {
        clock: { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs },
        timers: this.timers,
        log,
        files: files as unknown as AttemptFiles,
        spool,
        guard: { isConnected: () => this.connected, send: (message) => void this.sent.push(message) },
        hurryStarts: (keys) => void this.hurried.push(...keys),
        preparer: {
          prepare: ({ jobId }, _task, signal) => new Promise((finish) => this.preparing.set(jobId, { signal, finish })),
          removeInputs: async (key) => void this.removedInputs.push(key),
        },
        storer: {
          store: ({ jobId }, _pending, _toStore, signal) =>
            new Promise((finish) => this.storing.set(jobId, { signal, finish })),
        },
        health: this,
        containers,
        endOrphans: async (orphans) => void this.orphans.push(...orphans.map((it) => it.key)),
        onDoubt: () => void (this.doubts += 1),
        onReports: noop,
        onEnded: noop,
      },
    );
    this.agent.recover();
    this.openSession();
  }

  failed(problem: string): void {
    this.problem = problem;
  }

  openSession(outdated: readonly AttemptRef[] = []): void {
    this.agent.held();
    this.agent.welcomed('', outdated);
  }

  get ordered(): string[] {
    return this.sent.flatMap((it) => (it.type === 'start' ? [it.order.key] : []));
  }
}
