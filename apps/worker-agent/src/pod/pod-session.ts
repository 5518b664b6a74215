import type { Timers } from '@synod/base';
import { toRpcError } from '@synod/rpc';
import type { WireSessionResponse } from '@synod/wire';
import type { Assignment } from '../agent/assignments/worker-agent.js';
import { AgentSessionOwner, type SessionOwnerModules, type WorkerFacts } from '../agent/session/session-owner.js';
import { asPlainCommand } from './pod-command.js';

export interface PodSessionModules extends Omit<SessionOwnerModules, 'onWelcome' | 'onOutdated' | 'adapt'> {
  readonly guard: { isStopping: boolean };
  readonly timers: Timers;
  /** Ends the runtime, and with it every process of the container. */
  readonly exit: (status: number) => void;
}

/** How long a finished pod tries to deliver its report to a cluster that doesn't answer. */
const REPORT_WAIT_MS = 3_600_000;

const INTERRUPTED = 'Kubernetes stopped its pod';

/** The statuses and reasons with which a coordinator says that it has no further use for this pod. */
const FINAL_ERRORS: ReadonlySet<string> = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'CLAIM_REFUSED',
  'WORKER_CLOSED',
]);

/**
 * The session of a pod. Opening it claims the pod's attempt. The pod stays until a coordinator closes it, which happens
 * once the job has stopped and its output is copied.
 */
export class PodSession extends AgentSessionOwner {
  #hasEnded = false;

  constructor(
    facts: WorkerFacts,
    private readonly pod: PodSessionModules,
  ) {
    super(facts, { ...pod, adapt: onlyFirstAssignment(), onWelcome: () => undefined, onOutdated: () => undefined });
  }

  override received(message: WireSessionResponse, address: string): void {
    super.received(message, address);
    if (message.assignments && this.pod.guard.isStopping) this.pod.agent.interrupt(INTERRUPTED);
  }

  override closed(cause: unknown, address: string): void {
    const error = cause === undefined ? undefined : toRpcError(cause);
    const isFinal = error !== undefined && (FINAL_ERRORS.has(error.status) || FINAL_ERRORS.has(error.reason));
    if (!isFinal) return super.closed(cause, address);
    if (!this.#hasEnded) this.pod.log.error({ error: error.message }, 'the cluster has refused this pod');
    this.pod.exit(this.#hasEnded ? 0 : 1);
  }

  attemptEnded(): void {
    this.#hasEnded = true;
    this.pod.timers.after(REPORT_WAIT_MS, () => this.pod.exit(1));
  }

  /** Stops the attempt, because Kubernetes is stopping the pod. The promise stays pending until the runtime exits. */
  interrupt(): Promise<void> {
    this.pod.guard.isStopping = true;
    this.pod.agent.interrupt(INTERRUPTED);
    return new Promise(() => undefined);
  }
}

/** A cluster that was restored from a backup may send the attempt again after it has ended. */
function onlyFirstAssignment(): (assignments: readonly Assignment[]) => readonly Assignment[] {
  let isAssigned = false;
  return ([first]) => {
    if (isAssigned || first === undefined) return [];
    isAssigned = true;
    return [{ ...first, spec: first.spec && asPlainCommand(first.spec) }];
  };
}
