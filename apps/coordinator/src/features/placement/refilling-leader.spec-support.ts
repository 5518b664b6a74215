import type { Proposal } from '@synod/consensus';
import { decodeCommand, encodeCommand, stampCommand } from '@synod/contracts';
import { CHILD_JOBS_LABEL, createJobsStateMachine, MAX_FEATURE_LEVEL, NO_QUEUE_SETTINGS } from '@synod/jobs';
import type {
  AppliedEntry,
  AttemptEnd,
  Command,
  CommandEnvelope,
  JobId,
  JobSpec,
  QueueSettings,
  WorkerDescription,
} from '@synod/jobs';
import { Planner } from '@synod/scheduling';
import { VirtualClock } from '@synod/testkit';
import { LeaderProposals } from '../../kernel/commands/leader-proposals.js';
import { startLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { anEnd, aSpec, aWorker, quiet, settled } from '../../testing/basics.spec-support.js';
import { LostDeclarer } from '../workers/lost-declarer.js';
import { WorkerLiveness } from '../workers/worker-liveness.js';
import { PlannerLoop } from './planner-loop.js';
import { SlotRefiller } from './slot-refiller.js';

const never = () => new Promise<never>(() => undefined);

/** A leader that plans and refills, with a log whose commands are applied when the test says so. */
export class RefillingLeader {
  readonly machine = createJobsStateMachine();
  readonly log: Proposal[] = [];
  /** The timestamp of the next commands. */
  nowMs = 1_000;
  private sequence = 0;
  private readonly reportedTokens = new Set<number>();
  private readonly clock = new VirtualClock();
  private readonly liveness = new WorkerLiveness(this.clock);
  private readonly loop = new PlannerLoop({
    planner: new Planner(),
    throttle: { allowed: () => Infinity, started: () => undefined },
    liveness: this.liveness,
    declarer: new LostDeclarer({
      liveness: this.liveness,
      view: this.machine,
      logger: quiet,
      confirm: never,
      propose: never,
    }),
    evictor: { check: () => undefined },
    view: this.machine,
    clock: this.clock,
    timers: this.clock,
    propose: (command) =>
      new Promise((resolve) => {
        this.proposals.submit([this.encode(command)], () => resolve({ type: 'jobsAssigned', refusals: [] }));
      }),
  });
  readonly proposals = new LeaderProposals({
    clock: this.clock,
    stamp: (command) => stampCommand(command, this.nowMs),
    propose: (batch) => this.log.push(...batch),
  });

  constructor() {
    const fail = (error: unknown) => {
      throw error;
    };
    const refiller = new SlotRefiller({ plannerLoop: this.loop, component: { fail } });
    this.proposals.amendWith((commands) => refiller.amend(commands));
    startLeaderTask(this.loop);
    this.receive({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  }

  receive(...commands: readonly Command[]): void {
    this.proposals.submit(
      commands.map((command) => this.encode(command)),
      () => undefined,
    );
  }

  open(workerId: string, changes: Partial<WorkerDescription>): void {
    const labels = { [CHILD_JOBS_LABEL]: '', ...changes.labels };
    this.receive({ type: 'openAgentSession', worker: aWorker(workerId, { ...changes, labels }), held: [] });
    this.liveness.recordHeartbeat(workerId, 1);
  }

  setQueue(queue: string, changes: Partial<QueueSettings>): void {
    this.receive({ type: 'setQueue', queue, settings: { ...NO_QUEUE_SETTINGS, ...changes }, ifRevision: undefined });
  }

  submit(count: number, changes: Partial<JobSpec> = {}): void {
    this.receive({
      type: 'submitJobs',
      specs: Array.from({ length: count }, () => aSpec(changes)),
      idempotencyKey: '',
    });
  }

  /** Returns a command that ends the worker's oldest attempts for which no earlier command was created. */
  takeEnds(workerId: string, count = 1, end: AttemptEnd = anEnd()): Command {
    const reports = this.machine
      .activeAttempts(workerId)
      .filter(({ fencingToken }) => !this.reportedTokens.has(fencingToken.counter))
      .slice(0, count)
      .map(({ jobId, attempt, fencingToken }) => ({
        jobId,
        attempt,
        fencingToken,
        startedAtMs: 1,
        finishedAtMs: 2,
        end,
      }));
    for (const { fencingToken } of reports) this.reportedTokens.add(fencingToken.counter);
    return { type: 'reportAttempts', workerId, incarnation: 1, reports };
  }

  /** Applies the oldest commands as one entry, lets the planner run, and returns the jobs that the entry assigned. */
  async applyEntry(size = Infinity): Promise<JobId[]> {
    const entry = this.log.splice(0, size);
    const applied = this.apply(entry.map(({ command }) => decodeCommand(command)));
    this.proposals.applied(entry.map(({ proposalId }) => proposalId));
    this.loop.wake();
    await settled();
    return assignedIn(applied);
  }

  async applyAll(): Promise<JobId[]> {
    const assigned: JobId[] = [];
    while (this.log.length > 0) assigned.push(...(await this.applyEntry()));
    return assigned;
  }

  protected apply(envelopes: readonly CommandEnvelope[]): AppliedEntry {
    return this.machine.apply(this.machine.appliedSlot + 1, envelopes);
  }

  private encode(body: Command): Uint8Array {
    this.sequence += 1;
    const origin = { nodeId: 'c2', incarnation: 1, sequence: this.sequence, acknowledgedBelow: 1 };
    return encodeCommand({ groupId: 0, version: 1, stampMs: 0, principal: '', traceContext: '', origin, body });
  }
}

export function assignedIn({ events }: AppliedEntry): JobId[] {
  return events.flatMap((event) => (event.type === 'attemptAssigned' ? [event.jobId] : []));
}
