import { existsSync } from 'node:fs';
import { sleep } from '@synod/base';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { pidsSince } from '../../shared/execution/process-family.js';
import { messageOf } from '../../shared/platform/platform.js';
import { allPids, hasExecuted, isSameProcess, processIdentity } from '../../shared/platform/process-table.js';
import { hasKillInContainer } from '../../shared/resources/memory-kills.js';
import { wasInterrupted } from './container-interruption.js';
import { containerOf, descendantsOf, initOf, signalProcess } from '../../shared/containers/container-processes.js';
import type { ContainerRecord } from '../../shared/containers/container-record.js';
import { killContainers, removeContainer } from '../../shared/containers/container-removal.js';
import type { CallOptions, CallResult, EngineCall } from '../../shared/containers/engine-call.js';
import type { ContainerEngine, ContainerState } from '../../shared/containers/engine.js';
import { ContainerError } from '../../shared/containers/errors.js';

/** How often the process table is searched for a container that is starting. */
const SEARCH_INTERVAL_MS = 25;
/** How often the engine is asked about a container whose state is in doubt. */
const ASK_INTERVAL_MS = 500;
/** How often a running container is checked for a restart, and for processes that were killed for lack of memory. */
const CHECK_INTERVAL_MS = 1_000;
const START_TIMEOUT_MS = 120_000;
/** How often a container whose process was never found is searched for and killed, until the engine has removed it. */
const KILL_INTERVAL_MS = 250;
/** After a kill, the engine's client gets this long to deliver the container's last output. */
const LAST_OUTPUT_MS = 1_000;

/** The first process of a container, as this host sees it. */
export interface InitProcess {
  readonly pid: number;
  readonly identity: string;
}

export interface ContainerExit {
  /** How the engine's client exited. */
  readonly client: CallResult;
  /** What the engine said after its client had exited. Undefined if the container was killed or is gone. */
  readonly state: ContainerState | undefined;
  /** True if the engine ended the container, for example because it was restarted. */
  readonly interrupted: boolean;
}

export interface RunningContainerModules {
  readonly engine: ContainerEngine;
  readonly env: NodeJS.ProcessEnv;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

/**
 * A container from the request to start it until it is gone. Signals go straight to its processes where this host can
 * see them, so that they don't depend on the engine. Otherwise they go through the engine.
 */
export class RunningContainer {
  /** Whether the engine or the container's control group has shown that a process was killed for lack of memory. */
  hasMemoryKill = false;
  readonly #client: EngineCall;
  #init: InitProcess | undefined;
  #hasStarted = false;
  #hasExited = false;
  #endedAtMs: number | undefined;
  #removal: Promise<void> | undefined;
  #cancelGrace: CancelTimer | undefined;
  #startFailure: Error | undefined;

  /** Starts the container. `onStarted` gets undefined if the container's process can't be signalled from here. */
  constructor(
    readonly record: ContainerRecord,
    streams: Omit<CallOptions, 'env'>,
    readonly modules: RunningContainerModules,
    readonly onStarted: (init: InitProcess | undefined) => void,
  ) {
    const cwd = record.engine.kind === 'podman' ? record.attemptRoot : undefined;
    this.#client = modules.engine.start(record.name, { cwd, ...streams });
  }

  /** When the container's process was found to have ended, as Unix time. The engine may report its status much later. */
  get endedAtMs(): number | undefined {
    return this.#endedAtMs;
  }

  /** Resolves when the container's command has ended, or was killed. Throws if the engine fails during the start. */
  async untilExited(): Promise<ContainerExit> {
    for (const watch of [this.#searchUntilStarted(), this.#askUntilStarted()]) {
      watch.catch((error: Error) => this.#failStart(error));
    }
    const stopChecking = this.modules.timers.every(CHECK_INTERVAL_MS, () => {
      this.#checkMemory();
      this.#killIfRestarted();
    });
    const client = await this.#client.result.finally(() => {
      this.#hasExited = true;
      stopChecking();
    });
    if (this.#startFailure !== undefined) throw this.#startFailure;
    const { engine, clock } = this.modules;
    const clientExitedAtMs = clock.wallMs();
    // The client died although the container lives. Nobody reads the container's output any more.
    if (this.#isInitAlive()) this.kill();
    else if (this.#init !== undefined) this.#endedAtMs = clientExitedAtMs;
    const state = await this.#untilStateIsKnown();
    this.hasMemoryKill ||= state?.outOfMemory === true;
    const wasTerminated = this.#cancelGrace !== undefined;
    if (state?.phase !== 'exited' || wasTerminated) return { client, state, interrupted: false };
    const ended = { name: this.record.name, state, client, clientExitedAtMs };
    return { client, state, interrupted: await wasInterrupted(engine, ended, clock.wallMs()) };
  }

  /** Kills what is left of the container. Resolves when the engine says that it is gone. Never rejects. */
  async untilGone(): Promise<void> {
    this.kill();
    await this.#removal;
  }

  /** Sends SIGTERM to the container's processes now, and SIGKILL after the grace period. */
  terminate(graceMs: number): void {
    if (this.#removal !== undefined || this.#cancelGrace !== undefined) return;
    if (graceMs === 0 || !this.#hasStarted) return this.kill();
    this.#cancelGrace = this.modules.timers.after(graceMs, () => this.kill());
    const init = this.#init;
    // If SIGTERM can't be sent, the container is still killed after the grace period.
    if (init === undefined) return void this.modules.engine.terminate(this.record.name).catch(() => undefined);
    this.#logErrors(() => {
      if (!this.#isInitAlive()) return;
      // The init process passes the signal on to the command, which must not get it twice.
      const others = descendantsOf(init.pid);
      for (const pid of others.length > 0 ? others : [init.pid]) {
        signalProcess(pid, 'SIGTERM');
        signalProcess(pid, 'SIGCONT');
      }
    });
  }

  /** Kills the container's processes at once, and asks the engine to remove it. */
  kill(): void {
    if (this.#removal !== undefined) return;
    const { timers } = this.modules;
    this.#cancelGrace?.();
    this.#checkMemory();
    this.#killDirectly();
    // A start that was under way may still bring up a process.
    const stopKilling = this.#hasStarted ? undefined : timers.every(KILL_INTERVAL_MS, () => this.#killDirectly());
    this.#client.killAfter(LAST_OUTPUT_MS, timers);
    this.#removal = removeContainer(this.record, this.modules).finally(stopKilling);
  }

  /** Asks the engine until it answers. Returns undefined if the container is gone, or is killed meanwhile. */
  async #untilStateIsKnown(): Promise<ContainerState | undefined> {
    while (this.#removal === undefined) {
      try {
        return await this.modules.engine.state(this.record.name);
      } catch {
        await sleep(this.modules.timers, ASK_INTERVAL_MS);
      }
    }
    return undefined;
  }

  /** Podman's client keeps waiting after `podman restart`, which runs the command a second time in the same attempt. */
  #killIfRestarted(): void {
    this.#logErrors(() => {
      if (this.#init === undefined || this.#removal !== undefined || this.#isInitAlive()) return;
      const current = this.#findInit(allPids());
      if (current === undefined || current.pid === this.#init.pid) return;
      this.#init = current;
      this.kill();
    });
  }

  /** The control group disappears with the container, and the engine isn't asked about a container that was killed. */
  #checkMemory(): void {
    this.hasMemoryKill ||= this.#init !== undefined && hasKillInContainer(this.#init.pid);
    // Podman 4.3 never reports such a kill, but its monitor leaves this file in the client's working directory.
    this.hasMemoryKill ||= existsSync(`${this.record.attemptRoot}/oom`);
  }

  #killDirectly(): void {
    this.#logErrors(() => {
      if (this.#init === undefined) return void killContainers([this.record]);
      if (this.#isInitAlive()) signalProcess(this.#init.pid, 'SIGKILL');
      this.record.revoke();
    });
  }

  /** Reading the process table fails if the host is out of file descriptors. The engine must still be asked then. */
  #logErrors(signal: () => void): void {
    try {
      signal();
    } catch (error) {
      this.modules.log.warn({ container: this.record.name, error: messageOf(error) }, 'a container was not signalled');
    }
  }

  #isInitAlive(): boolean {
    return this.#init !== undefined && isSameProcess(this.#init.pid, this.#init.identity);
  }

  #isStarting(): boolean {
    return !this.#hasStarted && !this.#hasExited && this.#removal === undefined;
  }

  async #searchUntilStarted(): Promise<void> {
    const { pid } = this.#client;
    if (pid === undefined || process.platform !== 'linux') return;
    while (this.#isStarting()) {
      const init = this.#findInit(pidsSince(pid));
      if (init !== undefined) return this.#started(init);
      await sleep(this.modules.timers, SEARCH_INTERVAL_MS);
    }
  }

  /** Notices the start of a container whose processes this host can't see or signal. */
  async #askUntilStarted(): Promise<void> {
    const { engine, clock, timers } = this.modules;
    const deadlineMs = clock.monotonicMs() + START_TIMEOUT_MS;
    await sleep(timers, ASK_INTERVAL_MS);
    while (this.#isStarting()) {
      const state = await engine.state(this.record.name);
      if (!this.#isStarting()) return;
      if (state !== undefined && state.phase !== 'created') return this.#started(this.#findInit(allPids()));
      if (clock.monotonicMs() > deadlineMs) {
        throw new ContainerError({ code: 'engineFailed' }, `the container did not start within ${START_TIMEOUT_MS} ms`);
      }
      await sleep(timers, ASK_INTERVAL_MS);
    }
  }

  #findInit(pids: readonly number[]): InitProcess | undefined {
    const isInContainer = (pid: number): boolean => containerOf(pid) === this.record.name;
    const member = pids.find(isInContainer);
    const pid = member === undefined ? undefined : initOf(member, isInContainer);
    // Until the process executes the init program, it is the runtime's, and the start may still fail.
    if (pid === undefined || !hasExecuted(pid) || !signalProcess(pid, 0)) return undefined;
    return { pid, identity: processIdentity(pid) };
  }

  #started(init: InitProcess | undefined): void {
    this.#hasStarted = true;
    this.#init = init;
    try {
      this.onStarted(init);
    } catch (error) {
      this.#startFailure = error as Error;
      this.kill();
    }
  }

  #failStart(error: Error): void {
    if (!this.#isStarting()) return;
    this.#startFailure = error;
    this.kill();
  }
}
