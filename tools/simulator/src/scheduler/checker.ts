import type { Ballot } from '@synod/consensus';
import { compareBallots } from '@synod/consensus';
import { fencingTokenToString } from '@synod/contracts';
import { assignmentsOf } from '@synod/jobs';
import type {
  AppliedEntry,
  AttemptReport,
  CommandEnvelope,
  CommandReply,
  FencingToken,
  JobEvent,
  JobSpec,
  JobsView,
  ReportOutcome,
} from '@synod/jobs';
import { FINAL_JOB_STATES, isParent } from '@synod/jobs';
import { Digest } from '../common/digest.js';
import { Violation } from '../common/violation.js';
import { ParameterChecker } from './parameters/parameter-checker.js';
import type { JobProcess } from './workers/process-table.js';
import { QueueChecker } from './queue-checker.js';
import { ScheduleChecker } from './schedules/schedule-checker.js';
import { SignalChecker } from './signals/signal-checker.js';
import { WorkflowChecker } from './workflows/workflow-checker.js';
import type { Workload } from './workload.js';

/** What the checker knows about a job from the log entries that it has seen so far. */
export interface KnownJob {
  readonly jobId: string;
  spec: JobSpec;
  /** The workflow or array that the job belongs to. */
  readonly parent: string | undefined;
  state: string;
  /** The fencing token of the active attempt, if any. */
  active: string | undefined;
  activeWorker: string | undefined;
  /** The number of leader changes that had happened when the active attempt was assigned. */
  assignedInReign: number;
  cancelRequested: boolean;
  lostAttempts: number;
  /** How many times the job was manually retried after it had finished. */
  reopened: number;
  readonly processes: JobProcess[];
}

interface Slot {
  readonly stateHash: string;
  readonly effects: string;
}

export interface CheckerView {
  readonly workload?: Workload | undefined;
  /**
   * True if the clients use every feature. The models of workflows, schedules, queues, signals and parameters each know
   * only the requests of their own clients, so they are left out then, and the specs of jobs are read from the state.
   */
  readonly hasAllFeatures?: boolean | undefined;
  readonly nowMs: () => number;
  /**
   * When this worker's guard (the process that runs and kills its jobs) last resumed from a pause. Infinity while it is
   * paused.
   */
  readonly guardResumedAtMs: (workerId: string) => number;
  readonly capacity: (workerId: string) => number;
  readonly isFrozen: (workerId: string) => boolean;
  readonly event: (name: string, count?: number) => void;
  /** Called for each log entry when the first replica applies it. */
  readonly learned: (applied: AppliedEntry) => void;
}

/**
 * How long a worker may take, after it resumes from a pause, to kill the jobs whose leases expired during the pause.
 */
const RESUME_GRACE_MS = 150;

/**
 * Checks the scheduler's guarantees during a simulation, and throws {@link Violation} as soon as one is broken. It sees
 * every job process, every log entry and the simulation's exact time.
 */
export class SchedulerChecker {
  readonly jobs = new Map<string, KnownJob>();
  readonly deletedJobIds = new Set<string>();
  readonly acknowledgedCommands = new Set<string>();
  readonly digest = new Digest();
  reigns = 0;
  highestSlot = 0;
  private readonly seenCommands = new Set<string>();
  private readonly slots = new Map<number, Slot>();
  private readonly appliedBy = new Map<string, number>();
  private readonly byToken = new Map<string, JobProcess>();
  private readonly givenBackTokens = new Set<string>();
  /** The running processes of each job, by job id. */
  private readonly live = new Map<string, Set<JobProcess>>();
  private readonly liveAt = new Map<string, number>();
  liveProcesses = 0;
  /** The number of jobs that have not finished. */
  openJobs = 0;
  private readonly byKey = new Map<string, string>();
  private readonly workerCoordinator = new Map<string, string>();
  private readonly workers = new Map<string, { incarnation: number; coordinatorId: string }>();
  private readonly served: { readonly ballot: Ballot; readonly atMs: number }[] = [];
  readonly parameters: ParameterChecker;
  readonly queues: QueueChecker;
  readonly schedules: ScheduleChecker;
  readonly workflows: WorkflowChecker;
  readonly signals: SignalChecker;
  private lastMs = 0;
  private lastToken: FencingToken = { generation: 0, counter: 0 };

  constructor(private readonly view: CheckerView) {
    this.parameters = new ParameterChecker({ expect: (...claim) => this.expect(...claim), event: view.event });
    this.schedules = new ScheduleChecker(view.event);
    this.workflows = new WorkflowChecker({ expect: (...claim) => this.expect(...claim), event: view.event });
    this.signals = new SignalChecker({
      expect: (...claim) => this.expect(...claim),
      event: view.event,
      reigns: () => this.reigns,
    });
    this.queues = new QueueChecker({
      expect: (condition, invariant, detail) => this.expect(condition, invariant, detail),
      event: view.event,
    });
  }

  expect(condition: boolean, invariant: string, detail: () => string): void {
    if (!condition) throw new Violation(invariant, detail());
  }

  /** Called when a coordinator process starts. It must then apply each slot after `fromSlot` exactly once. */
  started(node: string, fromSlot: number): void {
    this.appliedBy.set(node, fromSlot);
  }

  applied(
    node: string,
    incarnation: number,
    applied: AppliedEntry,
    envelopes: readonly CommandEnvelope[],
    stateHash: string,
    state?: JobsView,
  ): void {
    const { slot } = applied;
    const before = this.appliedBy.get(node) ?? 0;
    this.expect(slot === before + 1, 'I5 each slot applied once, in order', () => `${node}: ${slot} after ${before}`);
    this.appliedBy.set(node, slot);
    envelopes.forEach(({ origin }) => {
      if (origin.nodeId === node && origin.incarnation === incarnation) {
        this.acknowledgedCommands.add(`${node}/${incarnation}/${origin.sequence}`);
      }
    });
    const effects = JSON.stringify([applied.replies, applied.events]);
    const known = this.slots.get(slot);
    if (known === undefined) {
      this.slots.set(slot, { stateHash, effects });
      this.highestSlot = Math.max(this.highestSlot, slot);
      // With all features, the state holds random token and staging ids, so its hash is not decided by the seed.
      const outcome = this.view.hasAllFeatures ? applied.events.map(({ type }) => type).join() : stateHash;
      this.digest.text(outcome).number(this.view.nowMs() * 1_000);
      this.learn(applied, envelopes, state);
      return;
    }
    const at = (): string => `slot ${slot} at ${node}`;
    this.expect(known.stateHash === stateHash, 'I11 equal applied slot, equal state hash', at);
    this.expect(known.effects === effects, 'events and replies are the same everywhere', at);
  }

  /** Called when a replica has loaded the state at `slot` from a snapshot or a checkpoint. */
  restored(node: string, slot: number, stateHash: string): void {
    this.appliedBy.set(node, slot);
    const known = this.slots.get(slot);
    const same = slot === 0 || known === undefined || known.stateHash === stateHash;
    this.expect(same, 'I11 equal applied slot, equal state hash', () => `slot ${slot} at ${node}, restored`);
  }

  /** Called when a new leader starts serving. */
  serving(ballot: Ballot): void {
    this.reigns += 1;
    this.served.push({ ballot, atMs: this.view.nowMs() });
  }

  /**
   * Called when `leader` acknowledges a worker's heartbeat. Fails if a newer leader was already serving when the worker
   * sent the heartbeat (pitfall P8 in docs/internals/mutants.md).
   */
  heard(workerId: string, sentAtMs: number, leader: Ballot): void {
    const newer = this.served.find(({ ballot, atMs }) => atMs < sentAtMs && compareBallots(ballot, leader) > 0);
    this.expect(
      newer === undefined,
      'P8 no lease is extended by a deposed leader',
      () =>
        `a heartbeat of ${workerId} sent at ${sentAtMs} was acknowledged by round ${leader.round} of ${leader.nodeId}`,
    );
  }

  submitted(key: string, jobIds: readonly string[], replayed: boolean): void {
    if (key === '') return;
    const known = this.byKey.get(key);
    const ids = jobIds.join();
    this.expect(
      known === undefined || known === ids,
      'one submission for one key',
      () => `${key}: ${known} and ${ids}`,
    );
    this.byKey.set(key, ids);
    if (replayed) this.view.event('duplicateSubmissionReplayed');
  }

  processStarted(process: JobProcess): void {
    const { jobId, fencingToken, workerId } = process;
    const at = (): string => `${jobId}, token ${fencingToken}, at ${workerId}`;
    const job = this.jobs.get(jobId);
    if (job === undefined) throw new Violation('nothing runs that was not submitted', at());
    this.digest.text(fencingToken).number(this.view.nowMs() * 1_000);
    this.expect(!this.byToken.has(fencingToken), 'an attempt is started once', at);
    this.expect(!this.givenBackTokens.has(fencingToken), 'an attempt that is given back never runs', at);
    this.byToken.set(fencingToken, process);
    const { mode } = job.spec;
    const newest = job.processes.at(-1);
    if (mode !== 'atLeastOnce' && newest !== undefined) {
      // Each process of a job must start with a higher fencing token than the job's previous process. The exception is
      // a worker whose guard (the process that launches jobs) has just resumed from a pause. The guard may then
      // complete a launch whose token became outdated during the pause. It kills that process at once.
      const rises = BigInt(newest.fencingToken) < BigInt(fencingToken) || this.guardJustResumed(workerId);
      this.expect(rises, 'fencing tokens rise', () => `${at()} after ${newest.fencingToken}`);
    }
    const mayStart = mode !== 'atMostOnce' || job.processes.length <= job.reopened;
    this.expect(mayStart, 'atMostOnce never starts twice', at);
    job.processes.push(process);
    const others = this.live.get(jobId) ?? new Set();
    this.live.set(jobId, others);
    others.add(process);
    this.count(workerId, 1);
    if (mode === 'oneLiveHolder') this.checkHolders(jobId, others);
    this.checkCapacity(workerId);
    this.view.workload?.processStarted?.(process);
    if (this.view.hasAllFeatures) return;
    this.workflows.processStarted(process);
    this.parameters.processStarted(process);
  }

  processEnded(process: JobProcess): void {
    const { jobId, workerId } = process;
    const processes = this.live.get(jobId);
    if (processes?.delete(process) === true) this.count(workerId, -1);
    if (processes?.size === 0) this.live.delete(jobId);
    this.digest.text(process.fencingToken).number(this.view.nowMs() * 1_000);
  }

  private count(workerId: string, change: 1 | -1): void {
    this.liveProcesses += change;
    this.liveAt.set(workerId, (this.liveAt.get(workerId) ?? 0) + change);
  }

  /**
   * Checks that a job has at most one live process. A process on a paused worker is not counted, because that worker
   * can't kill it. (Its outdated fencing token keeps it from doing harm.) Such an overlap is only recorded in the
   * simulation's statistics.
   */
  private checkHolders(jobId: string, holders: ReadonlySet<JobProcess>): void {
    const now = this.view.nowMs();
    // Don't count a process whose worker is paused. Also give a worker that has just resumed a short time to kill the
    // processes that it started before. `startedAtMs <= resumedAtMs` includes equality because a launch that the pause
    // delayed happens at the very moment of the resume.
    const excused = ({ workerId, startedAtMs }: JobProcess): boolean => {
      const resumedAtMs = this.view.guardResumedAtMs(workerId);
      return this.view.isFrozen(workerId) || (startedAtMs <= resumedAtMs && now <= resumedAtMs + RESUME_GRACE_MS);
    };
    const counted = [...holders].filter((holder) => !excused(holder));
    if (counted.length < holders.size && holders.size > 1) this.view.event('overlapOfStoppedGuardFenced');
    const who = (): string => counted.map(({ workerId, fencingToken }) => `${workerId} ${fencingToken}`).join(', ');
    this.expect(counted.length <= 1, 'oneLiveHolder: no two live holders', () => `${jobId}: ${who()}`);
  }

  private guardJustResumed(workerId: string): boolean {
    return this.view.nowMs() <= this.view.guardResumedAtMs(workerId) + RESUME_GRACE_MS;
  }

  /** Checks the processes of a worker. Its assigned attempts may exceed its capacity, because it prefetches. */
  private checkCapacity(workerId: string): void {
    const running = this.liveAt.get(workerId) ?? 0;
    const capacity = this.view.capacity(workerId);
    this.expect(
      running <= capacity,
      'J3 capacity is never exceeded',
      () => `${workerId} runs ${running} of ${capacity}`,
    );
  }

  /** Checks a log entry and updates the model. Called once for each entry, when the first replica applies it. */
  private learn(applied: AppliedEntry, envelopes: readonly CommandEnvelope[], state?: JobsView): void {
    const { replies, events } = applied;
    this.view.learned(applied);
    const specs = new Map<string, JobSpec>();
    const current = new Map<string, string | undefined>();
    // A command can appear in the log twice. The state machine answers the duplicate with the stored reply and changes
    // nothing.
    const isNew = envelopes.map(({ origin }) =>
      this.isNew(`${origin.nodeId}/${origin.incarnation}/${origin.sequence}`),
    );
    envelopes.forEach(({ body }, index) => {
      const reply = replies[index];
      if (body.type === 'submitJobs' && reply?.type === 'jobsSubmitted') {
        reply.jobIds.forEach((jobId, at) => {
          const spec = body.specs[at];
          if (spec !== undefined) specs.set(jobId, spec);
        });
      }
      if (body.type === 'submitJobs' && body.proposedWorker !== undefined) {
        this.view.event(isAssignedIn(events, reply) ? 'jobAssignedOnSubmission' : 'proposedWorkerNotUsed');
      }
      if (body.type === 'openAgentSession' && isNew[index] === true && reply?.type === 'agentSessionOpened') {
        this.workerCoordinator.set(body.worker.workerId, envelopes[index]?.origin.nodeId ?? '');
      }
      if (body.type === 'reportAttempts' && body.refill !== undefined) {
        const jobId = body.refill.assignments[0]?.jobId;
        const isRefilled = events.some((event) => event.type === 'attemptAssigned' && event.jobId === jobId);
        if (isRefilled) this.view.event('slotRefilled');
      }
      if (assignmentsOf(body).some(({ prefetch }) => prefetch)) {
        this.view.event('prefetchProposed');
      }
      if (body.type === 'deleteJob' && reply?.type === 'jobDeleted') this.deletedJobIds.add(body.jobId);
      if (body.type === 'reportAttempts') {
        for (const { jobId } of body.reports) current.set(jobId, this.jobs.get(jobId)?.active);
      }
    });
    if (this.view.hasAllFeatures) this.readSpecs(applied, state, specs);
    else this.updateModels(applied, envelopes, isNew, state, specs);
    const assigned = new Set<string>();
    for (const event of events) {
      if (event.type === 'attemptAssigned') assigned.add(fencingTokenToString(event.fencingToken));
      this.follow(event, specs);
    }
    envelopes.forEach(({ body }, index) => {
      const reply = replies[index];
      if (isNew[index] !== true || body.type !== 'reportAttempts' || reply?.type !== 'attemptsReported') return;
      body.reports.forEach((report, at) => this.checkReport(report, reply.outcomes[at], current, assigned));
    });
    this.view.workload?.learn({
      ...applied,
      envelopes,
      isNew,
      earliestMs: Math.max(this.lastMs, isNew[0] ? (envelopes[0]?.stampMs ?? 0) : 0),
      nowMs: this.view.nowMs(),
      reigns: this.reigns,
      view: state,
      specOf: (jobId) => this.job(jobId).spec,
    });
    this.lastMs = applied.timeMs;
  }

  /** Passes an entry to the model of each feature. They add the specs of the jobs that the cluster has created. */
  private updateModels(
    applied: AppliedEntry,
    envelopes: readonly CommandEnvelope[],
    isNew: readonly boolean[],
    state: Pick<JobsView, 'job'> | undefined,
    specs: Map<string, JobSpec>,
  ): void {
    for (const [jobId, spec] of this.schedules.learn(applied, envelopes, isNew)) specs.set(jobId, spec);
    for (const signal of this.signals.learnCommands(applied, envelopes, isNew)) this.workflows.signalled(signal);
    this.parameters.learn(applied, envelopes, isNew, specs);
    this.signals.learn(applied, specs);
    this.workflows.learn(applied.events, specs);
    // The model knows a workflow or an array as it was submitted. If it has been moved, its new child jobs follow it.
    for (const [jobId, spec] of specs) {
      const job = state?.job(jobId) ?? applied.retired.find((retired) => retired.jobId === jobId);
      if (job?.part !== undefined) specs.set(jobId, { ...spec, queue: job.spec.queue });
    }
    this.queues.learn(applied, envelopes, specs);
  }

  /** Reads the specs of the jobs that an entry has created, changed or retried. */
  private readSpecs(
    { events, retired }: AppliedEntry,
    state: Pick<JobsView, 'job'> | undefined,
    specs: Map<string, JobSpec>,
  ): void {
    for (const event of events) {
      if (event.type !== 'jobSubmitted' && event.type !== 'jobChanged' && event.type !== 'jobReopened') continue;
      const { jobId } = event;
      const spec = (state?.job(jobId) ?? retired.find((job) => job.jobId === jobId))?.spec;
      if (spec === undefined) throw new Violation('a job leaves the state only for the history', jobId);
      specs.set(jobId, spec);
      const known = this.jobs.get(jobId);
      if (known !== undefined) known.spec = spec;
    }
  }

  private isNew(command: string): boolean {
    if (this.seenCommands.has(command)) this.view.event('repeatedCommandAppliedOnce');
    const isNew = !this.seenCommands.has(command);
    this.seenCommands.add(command);
    return isNew;
  }

  private checkReport(
    report: AttemptReport,
    outcome: ReportOutcome | undefined,
    current: ReadonlyMap<string, string | undefined>,
    assigned: ReadonlySet<string>,
  ): void {
    const token = fencingTokenToString(report.fencingToken);
    const isCurrent = current.get(report.jobId) === token || assigned.has(token);
    this.expect(
      outcome !== 'applied' || isCurrent,
      'a report with an old token is refused',
      () => `${report.jobId} with ${token}`,
    );
    if (outcome !== 'applied' || report.end?.outcome !== 'succeeded') return;
    if (this.job(report.jobId).spec.task.kind !== 'exec') return;
    const end = this.byToken.get(token)?.end;
    this.expect(
      end?.code === 0,
      'a job succeeds because its process did',
      () => `${report.jobId} with ${token}: ${JSON.stringify(end)}`,
    );
  }

  private follow(event: JobEvent, specs: ReadonlyMap<string, JobSpec>): void {
    const { view } = this;
    switch (event.type) {
      case 'jobSubmitted': {
        const { jobId } = event;
        const spec = specs.get(jobId);
        this.expect(!this.jobs.has(jobId) && spec !== undefined, 'a job is submitted once', () => jobId);
        if (spec === undefined) return;
        const nothing = { active: undefined, activeWorker: undefined, assignedInReign: 0, cancelRequested: false };
        this.openJobs += 1;
        this.jobs.set(jobId, {
          jobId,
          spec,
          parent: event.part?.parent,
          state: 'ready',
          ...nothing,
          lostAttempts: 0,
          reopened: 0,
          processes: [],
        });
        return;
      }
      case 'attemptAssigned': {
        const job = this.job(event.jobId);
        const { counter, generation } = event.fencingToken;
        const rises = generation === this.lastToken.generation && counter > this.lastToken.counter;
        this.expect(rises, 'fencing tokens rise', () => `${event.jobId}: ${counter} after ${this.lastToken.counter}`);
        this.expect(job.state === 'ready', 'J2 one active attempt at a time', () => `${event.jobId} is ${job.state}`);
        this.lastToken = event.fencingToken;
        this.setState(job, 'assigned');
        job.active = fencingTokenToString(event.fencingToken);
        job.activeWorker = event.workerId;
        job.assignedInReign = this.reigns;
        if (job.lostAttempts > 0) view.event('jobRunAgainAfterLoss');
        return;
      }
      case 'attemptStarted':
        this.setState(this.job(event.jobId), 'running');
        return;
      case 'attemptFinished': {
        const job = this.job(event.jobId);
        const token = fencingTokenToString(event.fencingToken);
        this.expect(job.active === token, 'an attempt ends once', () => `${event.jobId} with ${token}`);
        if (event.end.outcome !== 'lost' && job.assignedInReign < this.reigns) view.event('resultAfterLeaderChange');
        if (event.end.outcome === 'lost' && event.end.message.startsWith('given back')) this.givenBack(job, token);
        else if (event.end.outcome === 'lost') job.lostAttempts += 1;
        if (event.end.outcome === 'lost' && event.end.message.includes('was not heard for')) view.event('declaredLost');
        job.active = undefined;
        job.activeWorker = undefined;
        return;
      }
      case 'jobWaitsForOthers':
      case 'jobWaits':
        this.setState(this.job(event.jobId), 'waiting');
        return;
      case 'jobReady':
      case 'jobRetried':
        this.forgetAttempt(this.job(event.jobId));
        this.setState(this.job(event.jobId), 'ready');
        return;
      case 'jobReopened':
        return this.reopened(this.job(event.jobId));
      case 'cancelRequested':
        this.job(event.jobId).cancelRequested = true;
        if (event.workerId !== undefined) view.event('runningJobCancelled');
        return;
      case 'jobFinished':
        this.forgetAttempt(this.job(event.jobId));
        return this.finished(this.job(event.jobId), event.state);
      case 'reportRefused':
        return view.event('staleReportRefused');
      case 'workerChanged':
        return this.workerChanged(event, this.workerCoordinator.get(event.workerId) ?? '');
      default:
        return;
    }
  }

  /** If a job moves on without the end of its attempt, the cluster has forgotten that attempt as given back. */
  private forgetAttempt(job: KnownJob): void {
    if (job.active === undefined) return;
    this.givenBack(job, job.active);
    job.active = undefined;
    job.activeWorker = undefined;
  }

  private givenBack({ jobId }: KnownJob, token: string): void {
    this.expect(!this.byToken.has(token), 'an attempt that is given back never runs', () => `${jobId} with ${token}`);
    this.givenBackTokens.add(token);
    this.view.event('prefetchedAttemptGivenBack');
  }

  private reopened(job: KnownJob): void {
    this.expect(FINAL_JOB_STATES.has(job.state as never), 'a job runs again after it ended', () => job.jobId);
    this.setState(job, 'ready');
    job.cancelRequested = false;
    job.lostAttempts = 0;
    job.reopened += 1;
  }

  /**
   * Checks that a finished job's state is allowed, given the job's mode (such as `atMostOnce`) and how its processes
   * ended.
   */
  private finished(job: KnownJob, state: string): void {
    const { spec, lostAttempts, jobId, processes } = job;
    const at = (): string => `${jobId} (${spec.mode}) ${state} after ${lostAttempts} losses`;
    this.expect(!FINAL_JOB_STATES.has(job.state as never), 'a job ends once', at);
    this.setState(job, state);
    if (state === 'cancelled') this.expect(job.cancelRequested, 'a job is cancelled because somebody asked', at);
    // The checks of durable steps know why a handler may fail.
    if (spec.task.kind === 'handler') return;
    if (state !== 'failed' || spec.task.kind === 'wait' || this.mayFailWithoutProcess(job)) return;
    const mayLose = spec.mode === 'atMostOnce' ? 1 : spec.maxLostAttempts;
    const exitedBadly = processes.some(({ end }) => end !== undefined && end.code !== 0);
    const mayTimeOut = spec.startToCloseTimeoutMs > 0;
    this.expect(lostAttempts >= mayLose || exitedBadly || mayTimeOut, 'a job fails for a reason', at);
  }

  /** A workflow or array fails when its children fail, and the child of a broadcast fails when its worker leaves. */
  private mayFailWithoutProcess({ jobId, spec, parent }: KnownJob): boolean {
    if (!this.view.hasAllFeatures) return this.workflows.mayFailWithoutProcess(jobId);
    return isParent(spec) || (parent !== undefined && this.job(parent).spec.broadcast === true);
  }

  private workerChanged(event: Extract<JobEvent, { type: 'workerChanged' }>, coordinatorId: string): void {
    const { workerId, incarnation, state } = event;
    const known = this.workers.get(workerId);
    const isNewer = known === undefined || incarnation >= known.incarnation;
    this.expect(isNewer, 'an older incarnation never comes back', () => `${workerId} ${incarnation}`);
    if (known !== undefined && incarnation > known.incarnation) this.view.event('incarnationReplaced');
    const moved = known !== undefined && state === 'online' && known.coordinatorId !== coordinatorId;
    if (moved) this.view.event('sessionMoved');
    if (state === 'lost') this.view.event('workerClosed');
    this.workers.set(workerId, { incarnation, coordinatorId });
  }

  private setState(job: KnownJob, state: string): void {
    this.openJobs += Number(isOpen(state)) - Number(isOpen(job.state));
    job.state = state;
  }

  private job(jobId: string): KnownJob {
    const job = this.jobs.get(jobId);
    if (job === undefined) throw new Violation('events are of jobs that were submitted', jobId);
    return job;
  }
}

/** Whether the events assign the job that `reply` has accepted as new. */
function isAssignedIn(events: readonly JobEvent[], reply: CommandReply | undefined): boolean {
  if (reply?.type !== 'jobsSubmitted' || reply.replayed) return false;
  return events.some((event) => event.type === 'attemptAssigned' && event.jobId === reply.jobIds[0]);
}

function isOpen(state: string): boolean {
  return !FINAL_JOB_STATES.has(state as never);
}
