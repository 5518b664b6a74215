import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '@synod/base';
import { callUnary, connect, toRpcError } from '@synod/rpc';
import type { Heartbeats, RpcSecurity, SessionOwner } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireHelloInput, WireWelcome } from '@synod/wire';
import type { PodWriter } from './pod-writer.js';
import type { Wakeup } from './wakeup.js';

export interface LauncherSessionModules {
  readonly heartbeats: Pick<Heartbeats, 'start'>;
  readonly writer: Pick<PodWriter, 'observed' | 'update'>;
  /** Woken by each change in the cluster or in Kubernetes. */
  readonly changes: Wakeup;
  readonly security: RpcSecurity;
  readonly log: Logger;
  /** Called when the cluster refuses the registration, and would do so again. */
  readonly onRefused: (error: Error) => void;
}

/** Without a change, the pods are compared this often. That finds missed deadlines, and pods whose attempts are lost. */
const SYNC_INTERVAL_MS = 2_000;
/** The changes of this period share one call. */
const SYNC_PAUSE_MS = 50;
const SYNC_DEADLINE_MS = 10_000;
/** A registration that gets one of these statuses would get it at each further try. */
const REFUSALS = ['INVALID_ARGUMENT', 'UNAUTHENTICATED', 'PERMISSION_DENIED'];

/** A launcher's session. Its messages only say that something has changed, and SyncPods then says what to do. */
export class LauncherSession implements SessionOwner {
  #client: InstanceType<typeof services.AgentService> | undefined;
  #lastProblem: string | undefined;

  constructor(
    private readonly description: WireHelloInput & { readonly workerId: string; readonly incarnation: number },
    private readonly modules: LauncherSessionModules,
  ) {}

  get isOpen(): boolean {
    return this.#client !== undefined;
  }

  hello(): WireHelloInput {
    return this.description;
  }

  welcomed(welcome: WireWelcome, address: string): void {
    const { heartbeats, security, changes, log } = this.modules;
    log.info({ address, coordinatorId: welcome.coordinatorId }, 'session open');
    this.#lastProblem = undefined;
    this.#client = connect(services.AgentService, address, security);
    heartbeats.start(welcome, address);
    changes.wake();
  }

  received(): void {
    this.modules.changes.wake();
  }

  closed(cause: unknown): void {
    const wasOpen = this.#client !== undefined;
    this.#client?.close();
    this.#client = undefined;
    if (cause === undefined) return;
    const error = toRpcError(cause);
    const isRefused = error.reason === 'INCARNATION_OUTDATED' || (!wasOpen && REFUSALS.includes(error.status));
    if (isRefused) this.modules.onRefused(new Error(`the cluster refuses this launcher: ${error.message}`, { cause }));
    else this.#warn(error, 'no session');
  }

  /** Keeps the cluster and the pods in step until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#sync().catch((error: unknown) => this.#warn(toRpcError(error), 'the pods were not compared'));
      await pause(SYNC_PAUSE_MS);
      await this.modules.changes.wait(SYNC_INTERVAL_MS);
    }
  }

  async #sync(): Promise<void> {
    if (this.#client === undefined) return;
    const { writer } = this.modules;
    const { workerId, incarnation } = this.description;
    const request = { workerId, incarnation, pods: writer.observed() };
    const { orders, finished, waiting } = await callUnary(this.#client, 'syncPods', request, {
      deadlineMs: SYNC_DEADLINE_MS,
    });
    writer.update(orders, finished, waiting);
  }

  #warn({ message }: Error, what: string): void {
    if (message !== this.#lastProblem) this.modules.log.warn({ error: message }, what);
    this.#lastProblem = message;
  }
}
