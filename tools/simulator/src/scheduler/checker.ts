import type { Ballot } from '@synod/consensus';
import { compareBallots } from '@synod/consensus';
import type { CommandEnvelope, JobsOptions, JobsView, MeasuredEntry } from '@synod/jobs';
import type { JobModel, KnownJob } from '../checkers/jobs/job-model.js';
import { LogObserver } from '../checkers/log-observer.js';
import type { CountEvent } from '../common/counts.js';
import { Digest } from '../common/digest.js';
import { expectThat } from '../common/violation.js';
import { LeaderSituations } from './leader-situations.js';
import { ParameterChecker } from './parameters/parameter-checker.js';
import { DueTimesChecker } from './schedules/due-times-checker.js';
import { ProcessChecker } from './workers/process-checker.js';
import type { WorkerFacts } from './workers/process-checker.js';
import type { JobProcess } from './workers/process-table.js';
import { WorkflowChecker } from './workflows/workflow-checker.js';

interface Slot {
  readonly stateHash: string;
  readonly effects: string;
}

export interface CheckerModules extends WorkerFacts {
  readonly stateLimits?: Partial<JobsOptions> | undefined;
  /**
   * True if the clients use every feature. The models of workflows, parameters and due times know only the requests of
   * their own clients, so they are left out then.
   */
  readonly hasAllFeatures?: boolean | undefined;
  readonly event: CountEvent;
}

/** A coordinator's replica of the state machine, just after it has applied an entry. */
export interface Replica {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly view: JobsView;
  readonly stateHash: string;
}

/**
 * Checks a simulation, and throws a `Violation` as soon as a guarantee is broken. It compares the replicas, and shows
 * each log entry and each job process to the other checkers.
 */
export class SchedulerChecker {
  readonly log: LogObserver;
  readonly jobs: JobModel;
  readonly processes: ProcessChecker;
  readonly parameters: ParameterChecker;
  readonly workflows: WorkflowChecker;
  readonly deletedJobIds = new Set<string>();
  readonly acknowledgedCommands = new Set<string>();
  readonly digest = new Digest();
  reigns = 0;
  highestSlot = 0;
  private readonly slots = new Map<number, Slot>();
  private readonly appliedBy = new Map<string, number>();
  private readonly served: { readonly ballot: Ballot; readonly atMs: number }[] = [];

  constructor(private readonly modules: CheckerModules) {
    const { stateLimits = {}, hasAllFeatures, event } = modules;
    this.log = new LogObserver(stateLimits, event);
    const { jobs, firings } = this.log.models;
    this.jobs = jobs;
    this.processes = new ProcessChecker(jobs, modules, event);
    this.parameters = new ParameterChecker(firings, event);
    this.workflows = new WorkflowChecker(jobs, this.parameters, event);
    this.log.add(this.processes, new LeaderSituations(event));
    if (!hasAllFeatures) this.log.add(new DueTimesChecker(firings), this.parameters, this.workflows);
  }

  stateOf(jobId: string): KnownJob['state'] | undefined {
    return this.jobs.all.get(jobId)?.state;
  }

  /** Called when a coordinator process starts. It must then apply each slot after `fromSlot` exactly once. */
  started(node: string, fromSlot: number): void {
    this.appliedBy.set(node, fromSlot);
  }

  applied(replica: Replica, envelopes: readonly CommandEnvelope[], measured: MeasuredEntry): void {
    const { nodeId, incarnation, view, stateHash } = replica;
    const { slot, replies, events } = measured.applied;
    const before = this.appliedBy.get(nodeId) ?? 0;
    expectThat(slot === before + 1, 'I5 each slot applied once, in order', () => `${nodeId}: ${slot} after ${before}`);
    this.appliedBy.set(nodeId, slot);
    for (const { origin } of envelopes) {
      const isOwn = origin.nodeId === nodeId && origin.incarnation === incarnation;
      if (isOwn) this.acknowledgedCommands.add(`${nodeId}/${incarnation}/${origin.sequence}`);
    }
    const effects = JSON.stringify([replies, events]);
    const known = this.slots.get(slot);
    if (known !== undefined) {
      const at = (): string => `slot ${slot} at ${nodeId}`;
      expectThat(known.stateHash === stateHash, 'I11 equal applied slot, equal state hash', at);
      expectThat(known.effects === effects, 'events and replies are the same everywhere', at);
      return;
    }
    this.slots.set(slot, { stateHash, effects });
    this.highestSlot = Math.max(this.highestSlot, slot);
    const nowMs = this.modules.nowMs();
    // With all features, the state holds random token and staging ids, so its hash is not decided by the seed.
    const outcome = this.modules.hasAllFeatures ? events.map(({ type }) => type).join() : stateHash;
    this.digest.text(outcome).number(nowMs * 1_000);
    const { accepted } = this.log.observe(envelopes, measured, { view, nowMs, reigns: this.reigns });
    for (const { body } of accepted) if (body.type === 'deleteJob') this.deletedJobIds.add(body.jobId);
  }

  /** Called when a replica has loaded the state at `slot` from a snapshot or a checkpoint. */
  restored(node: string, slot: number, stateHash: string): void {
    this.appliedBy.set(node, slot);
    const known = this.slots.get(slot);
    const same = slot === 0 || known === undefined || known.stateHash === stateHash;
    expectThat(same, 'I11 equal applied slot, equal state hash', () => `slot ${slot} at ${node}, restored`);
  }

  /** Called when a new leader starts serving. */
  serving(ballot: Ballot): void {
    this.reigns += 1;
    this.served.push({ ballot, atMs: this.modules.nowMs() });
  }

  /**
   * Called when `leader` acknowledges a worker's heartbeat. Fails if a newer leader was already serving when the worker
   * sent the heartbeat (pitfall P8 in docs/internals/mutants.md).
   */
  heard(workerId: string, sentAtMs: number, leader: Ballot): void {
    const newer = this.served.find(({ ballot, atMs }) => atMs < sentAtMs && compareBallots(ballot, leader) > 0);
    expectThat(
      newer === undefined,
      'P8 no lease is extended by a deposed leader',
      () =>
        `a heartbeat of ${workerId} sent at ${sentAtMs} was acknowledged by round ${leader.round} of ${leader.nodeId}`,
    );
  }

  processStarted(process: JobProcess): void {
    this.digest.text(process.fencingToken).number(this.modules.nowMs() * 1_000);
    this.processes.started(process);
    if (this.modules.hasAllFeatures) return;
    this.workflows.processStarted(process);
    this.parameters.processStarted(process);
  }

  processEnded(process: JobProcess): void {
    this.processes.ended(process);
    this.digest.text(process.fencingToken).number(this.modules.nowMs() * 1_000);
  }
}
