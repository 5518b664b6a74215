import type { Logger } from '@synod/base';
import { attemptRefFromWire, attemptRefToWire, jobSpecFromWire } from '@synod/contracts';
import type { AttemptRef, WorkerFeature } from '@synod/jobs';
import { toRpcError, type Heartbeats, type LogPusher, type SessionOwner } from '@synod/rpc';
import type { WireAssignment, WireAttemptRef, WireHelloInput, WireSessionResponse, WireWelcome } from '@synod/wire';
import { messageOf } from '../../shared/platform/platform.js';
import { assignedSpec } from '../assignments/assigned-spec.js';
import type { LongAttempts } from '../output/long-attempts.js';
import type { HostResources } from '../resources/host-resources.js';
import type { Assignment, WorkerAgent } from '../assignments/worker-agent.js';

/** The description of this worker that the agent sends in Hello, the first message of each session. */
export interface WorkerFacts {
  readonly workerId: string;
  readonly incarnation: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly capacity: number;
  readonly version: string;
  readonly host: string;
}

export interface SessionOwnerModules {
  readonly agent: WorkerAgent;
  readonly heartbeats: Heartbeats;
  readonly log: Logger;
  /** Whether the worker runs HTTP tasks. Defaults to false. */
  readonly runsHttp?: boolean;
  /** Whether the worker passes results between workflow steps. Defaults to false. */
  readonly runsParts?: boolean;
  /** Returns the optional features that this agent supports. Called at the start of each session with a coordinator. */
  readonly features?: () => readonly WorkerFeature[];
  /** Returns labels that describe the host's present state. Called at the start of each session with a coordinator. */
  readonly stateLabels?: () => Readonly<Record<string, string>>;
  /** The host's resources. If absent, the worker offers none. */
  readonly host?: HostResources;
  /** Returns true if the worker must offer no GPUs for now. Called at the start of each session with a coordinator. */
  readonly withholdsGpus?: () => boolean;
  /** Changes or drops assignments before the agent gets them. */
  readonly adapt?: (assignments: readonly Assignment[]) => readonly Assignment[];
  /** Called when a session is open and heartbeats have started. */
  readonly onWelcome: () => void;
  readonly logs: Pick<LogPusher, 'push' | 'stop'>;
  /** If absent, the agent doesn't tell the coordinator which output to copy. */
  readonly longAttempts?: Pick<LongAttempts, 'withOutput'>;
  /** Called when a newer agent process has registered with this worker's id. */
  readonly onOutdated: () => void;
}

/**
 * Receives the messages of the agent's session with a coordinator, converts them to domain types, and passes them to
 * the {@link WorkerAgent}.
 */
export class AgentSessionOwner implements SessionOwner {
  readonly outputToCopy: SessionOwner['outputToCopy'];
  #failures = 0;

  constructor(
    readonly facts: WorkerFacts,
    readonly modules: SessionOwnerModules,
  ) {
    const { agent, longAttempts } = modules;
    if (longAttempts === undefined) return;
    this.outputToCopy = () =>
      longAttempts
        .withOutput(agent.processes())
        .map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken }));
  }

  hello(): WireHelloInput {
    const { labels, ...facts } = this.facts;
    const resources = this.modules.host?.resources;
    const abilities = {
      runsExec: true,
      runsHttp: this.modules.runsHttp ?? false,
      handlers: [],
      runsParts: this.modules.runsParts ?? false,
      features: [...(this.modules.features?.() ?? [])],
      resources: this.modules.withholdsGpus?.() ? { ...resources, gpu: 0 } : resources,
    };
    const held = this.modules.agent.held().map(attemptRefToWire);
    return { ...facts, ...abilities, labels: { ...labels, ...this.modules.stateLabels?.() }, held };
  }

  welcomed(welcome: WireWelcome, address: string): void {
    const { clusterId, coordinatorId, outdated } = welcome;
    const { agent, heartbeats, log, onWelcome } = this.modules;
    this.#failures = 0;
    log.info({ address, coordinatorId }, 'session open');
    agent.welcomed(clusterId, refsOf(outdated));
    heartbeats.start(welcome, address);
    onWelcome();
  }

  received({ assignments, recall, cancellations, evictions, tailLogs }: WireSessionResponse, address: string): void {
    const { agent, heartbeats, logs } = this.modules;
    if (assignments) {
      const received = assignments.assignments.map((it) => this.#assignment(it));
      agent.assigned(this.modules.adapt?.(received) ?? received);
      heartbeats.assigned();
    }
    if (recall) agent.recalled();
    if (evictions) agent.evicted(refsOf(evictions.attempts));
    if (cancellations) agent.cancelled(refsOf(cancellations.attempts), refsOf(cancellations.withoutGrace));
    if (tailLogs) logs.push(tailLogs, address);
  }

  closed(cause: unknown, address: string): void {
    const { log, logs, onOutdated } = this.modules;
    logs.stop();
    if (cause === undefined) return;
    const { status, reason, message } = toRpcError(cause);
    if (reason === 'INCARNATION_OUTDATED') return onOutdated();
    this.#failures += 1;
    // Warn for the first failures and then only occasionally: an agent may wait hours for its coordinators.
    const level = this.#failures <= 3 || this.#failures % 30 === 0 ? 'warn' : 'debug';
    log[level]({ address, status, error: message }, 'no session');
  }

  #assignment(wire: WireAssignment): Assignment {
    const ref = attemptRefFromWire(wire);
    try {
      return {
        ref,
        spec: wire.spec === null ? undefined : assignedSpec(jobSpecFromWire(wire.spec), wire, this.modules.host),
        prefetched: wire.prefetched,
        recallable: wire.recallable === true,
      };
    } catch (error) {
      this.modules.log.error({ jobId: ref.jobId, error: messageOf(error) }, 'a job was not understood');
      return { ref, spec: undefined };
    }
  }
}

function refsOf(refs: readonly WireAttemptRef[]): AttemptRef[] {
  return refs.map((it) => attemptRefFromWire(it));
}
