import type { Logger, Timers } from '@synod/base';
import { standardError } from '@synod/observability';
import type { Heartbeats, LogPusher, WorkerSession } from '@synod/rpc';
import type { ContainerHost } from '../containers/container-host.js';
import type { Discovery, RegisteredWorker } from '../session/discovery.js';
import { AgentError } from '../base/errors.js';
import type { GuardLink } from '../guard-link/guard-link.js';
import type { HostHealth } from '../health/host-health.js';
import type { Pruner } from '../storage/pruner.js';
import type { WorkerAgent } from '../assignments/worker-agent.js';

export interface AgentProcessOptions {
  /**
   * What happens to running attempts when the agent stops.
   * - `drain`: they get `stopTimeoutMs` to finish, then they are stopped and run elsewhere. At-most-once attempts are
   * left to finish.
   * - `end`: they are stopped right away and run elsewhere.
   * - `keep`: the guard keeps them running for the agent that replaces this one, unless the host shuts down.
   */
  readonly onStop: 'drain' | 'end' | 'keep';
  readonly isHostStopping?: () => boolean;
  readonly stopTimeoutMs: number;
  readonly worker: RegisteredWorker;
}

export interface AgentProcessModules {
  readonly agent: WorkerAgent;
  readonly guard: Pick<GuardLink, 'start' | 'stop' | 'isTooOld'>;
  readonly session: WorkerSession;
  readonly heartbeats: Heartbeats;
  readonly logs: Pick<LogPusher, 'stop'>;
  readonly pruner: Pick<Pruner, 'start' | 'stop'>;
  readonly health: Pick<HostHealth, 'start' | 'stop'>;
  readonly containers?: Pick<ContainerHost, 'start' | 'stop'> | undefined;
  readonly discovery: Pick<Discovery, 'start' | 'stop'>;
  readonly timers: Timers;
  readonly log: Logger;
  /** Closes the on-disk store of attempts, and releases the lock on the data directory. */
  readonly close: () => Promise<void>;
}

/**
 * How long shutdown waits for the cluster to acknowledge the agent's reports about its attempts. Reports that remain
 * unacknowledged stay on disk, and the agent sends them after its next start.
 */
const ACKNOWLEDGE_TIMEOUT_MS = 5_000;

/**
 * How long shutdown waits for the cluster to confirm that it assigns no more jobs to this worker. A cluster without a
 * leader can't confirm that. Continuing is harmless then, because such a cluster assigns no jobs anyway.
 */
const DECIDED_TIMEOUT_MS = 2_000;

/**
 * How long shutdown waits until the assigned jobs that haven't started yet are handed to the guard (the process that
 * runs jobs). The handover can be delayed, because a job may start only with a valid lease, and leases are renewed by
 * heartbeats.
 */
const ORDERED_TIMEOUT_MS = 1_500;

/** How long shutdown waits for processes to exit after SIGKILL. */
const KILL_TIMEOUT_MS = 5_000;

/**
 * How long the first session waits for the container engine's first answer, so that the worker offers containers from
 * the start. An agent that has taken over attempts doesn't wait, because their leases are running out.
 */
const ENGINE_TIMEOUT_MS = 3_000;

/** Starts and stops the agent's components in the right order. */
export class AgentProcess {
  #usable: () => void = () => undefined;
  #stopping: Promise<void> | undefined;

  constructor(
    readonly options: AgentProcessOptions,
    readonly modules: AgentProcessModules,
  ) {}

  /** Starts the agent. Resolves when its first session with a coordinator is open, or when `signal` aborts. */
  async start(signal: AbortSignal): Promise<void> {
    const { agent, guard, session, pruner, health, containers, discovery } = this.modules;
    const usable = new Promise<void>((resolve) => {
      this.#usable = resolve;
      signal.addEventListener('abort', () => resolve(), { once: true });
    });
    // Load the attempts that the previous agent process left on disk. This comes first, because the agent must list
    // them when it connects to a coordinator.
    agent.recover();
    await guard.start();
    health.start();
    const checked = containers?.start();
    if (checked !== undefined && agent.running === 0) await this.#within(ENGINE_TIMEOUT_MS, checked);
    pruner.start();
    discovery.start(this.options.worker);
    session.start();
    await usable;
  }

  welcomed(): void {
    this.#usable();
  }

  /**
   * Called when a newer agent process has registered with this worker's id. The cluster now ignores this agent's
   * attempts, so they are killed and the process exits.
   */
  outdated(): void {
    if (this.#stopping !== undefined) return;
    const { workerId } = this.options.worker;
    const error = new AgentError(
      { code: 'incarnationOutdated', workerId },
      `another worker with the id '${workerId}' has registered after this one: give each its own --id`,
    );
    this.modules.log.error({ code: error.code }, 'this worker is outdated: killing its attempts and stopping');
    this.#stopping = this.#shutDown(() => this.abandon()).finally(() => {
      standardError().write(`worker-agent: ${error.message}\n`);
      process.exit(1);
    });
  }

  /** Kills all running attempts without reporting them. The next agent on this directory reports them as lost. */
  async abandon(): Promise<void> {
    this.modules.session.stop();
    await this.modules.guard.stop('retire');
  }

  /** Shuts the agent down. The `onStop` option decides what happens to running attempts. Safe to call twice. */
  stop(): Promise<void> {
    const keeps = this.options.onStop === 'keep' && this.options.isHostStopping?.() !== true;
    this.#stopping ??= this.#shutDown(() => (keeps ? this.#leave() : this.#end()), keeps);
    return this.#stopping;
  }

  async #shutDown(how: () => Promise<void>, staysRegistered = this.options.onStop === 'keep'): Promise<void> {
    const { agent, heartbeats, logs, pruner, health, containers, discovery, close } = this.modules;
    health.stop();
    containers?.stop();
    await how();
    agent.close();
    heartbeats.stop();
    logs.stop();
    await pruner.stop();
    await discovery.stop(this.options.worker, !staysRegistered);
    await close();
  }

  /**
   * Shuts down but keeps the attempts running, for the agent that replaces this one. First asks the cluster to stop
   * assigning jobs. Then passes all unstarted assignments to the guard process, which outlives this agent. Otherwise
   * those assignments would count as lost, and an at-most-once job would never run.
   */
  async #leave(): Promise<void> {
    const { agent, guard, session } = this.modules;
    await this.#within(DECIDED_TIMEOUT_MS, session.drain('its agent is replaced'));
    await this.#within(ORDERED_TIMEOUT_MS, agent.untilAllOrdered());
    session.stop();
    // A guard that is too old stays only for its running attempts. The next agent starts a new guard.
    await guard.stop(guard.isTooOld && agent.running === 0 ? 'retire' : 'leave');
  }

  async #end(): Promise<void> {
    const { agent, guard, session, log } = this.modules;
    const drains = this.options.onStop === 'drain';
    // Before stopping any job, tell the cluster that this worker is draining (taking no more work). The cluster then
    // won't assign the stopped jobs to this worker again. It also won't count the stopped attempts toward a job's limit
    // of lost attempts.
    const decided = session.drain('its agent stops');
    if (drains) await this.#drain(decided);
    agent.endAll(false);
    if (!(await this.#within(this.options.stopTimeoutMs, agent.untilAllEnded()))) {
      agent.endAll(true);
      await this.#within(KILL_TIMEOUT_MS, agent.untilAllEnded());
    }
    if (drains && agent.running > 0) {
      log.warn(
        { attempts: agent.running },
        'waiting for attempts that may run at most once; a second signal ends them',
      );
      await agent.untilEnded();
    }
    // Send the goodbye message only if the cluster has acknowledged all reports about attempts. After a goodbye, the
    // cluster assumes that any attempt without a report never started, and runs that job again.
    if (await this.#within(ACKNOWLEDGE_TIMEOUT_MS, agent.untilAcknowledged())) await session.goodbye();
    else session.stop();
    await guard.stop('retire');
  }

  /** Resolves when no attempt is running, or after the stop timeout. */
  async #drain(decided: Promise<void>): Promise<void> {
    const { agent, log } = this.modules;
    log.info({ stopTimeoutMs: this.options.stopTimeoutMs }, 'draining: no more work is taken');
    agent.drain();
    await this.#within(DECIDED_TIMEOUT_MS, decided);
    await this.#within(this.options.stopTimeoutMs, agent.untilEnded());
  }

  async #within(deadlineMs: number, work: Promise<void>): Promise<boolean> {
    let cancel: () => void = () => undefined;
    const late = new Promise<boolean>((resolve) => {
      cancel = this.modules.timers.after(deadlineMs, () => resolve(false));
    });
    const inTime = await Promise.race([work.then(() => true), late]);
    cancel();
    return inTime;
  }
}
