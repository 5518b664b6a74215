import { spawn } from 'node:child_process';
import { closeSync, openSync, renameSync, statSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Logger, Timers } from '@synod/base';
import { guardArguments, type GuardArguments } from './options.js';
import { guardSocketPath, readJsonFile, type DataDirectory } from '../storage/data-directory.js';
import {
  encodeLine,
  GUARD_PROTOCOL_VERSION,
  LineReader,
  type AgentMessage,
  type AttemptEnding,
  type AttemptProcess,
  type AttemptSnapshot,
  type GuardFeature,
  type GuardMessage,
  type ReportTarget,
} from './guard-protocol.js';
import { errnoOf, messageOf } from '../platform/platform.js';
import { isSameProcess } from '../platform/process-table.js';
import { AgentError } from '../errors.js';

export interface GuardLinkOptions {
  readonly directory: DataDirectory;
  /** Path of the guard's script. */
  readonly guardEntry: string;
  readonly guard: Omit<GuardArguments, 'data'>;
  readonly workerId: string;
  readonly incarnation: number;
  readonly target: ReportTarget;
}

export interface GuardListener {
  welcomed(attempts: readonly AttemptSnapshot[]): void;
  started(process: AttemptProcess): void;
  ended(key: string, ending: AttemptEnding): void;
}

/** A guard that doesn't answer within this time is considered frozen or broken. */
const WELCOME_TIMEOUT_MS = 5_000;

/** Base delay between tries to start a guard. It applies only after a start has failed. */
const RETRY_MS = 250;
const MAX_RETRY_MS = 5_000;

/** At startup the agent gives up after this many tries, because the cause is probably its configuration. */
const START_TRIES = 3;

const MAX_LOG_BYTES = 1024 * 1024;

/** The agent's connection to its guard. Connects to the running guard or starts one, and reconnects when needed. */
export class GuardLink {
  #socket: Socket | undefined;
  #target: ReportTarget;
  #stopped = false;
  #features: ReadonlySet<string> = new Set();
  #welcome: (() => void) | undefined;

  constructor(
    readonly options: GuardLinkOptions,
    readonly modules: { readonly timers: Timers; readonly log: Logger },
    readonly listener: GuardListener,
  ) {
    this.#target = options.target;
  }

  /** Whether a guard has welcomed this agent. */
  get connected(): boolean {
    return this.#socket !== undefined;
  }

  /** Whether the connected guard has this feature. A guard can be of an older release than its agent. */
  supports(feature: GuardFeature): boolean {
    return this.#features.has(feature);
  }

  /** Resolves when a guard has welcomed the agent. Throws `guardUnusable` if no guard can be started. */
  async start(): Promise<void> {
    await this.#obtain(START_TRIES);
  }

  /** Sends a message to the guard, or drops it while no guard is connected. */
  send(message: AgentMessage): void {
    this.#socket?.write(encodeLine(message));
  }

  /** Sets the coordinators that the guard reports to if the agent dies. */
  setTarget(target: ReportTarget): void {
    this.#target = target;
    this.send({ type: 'target', target });
  }

  /** Disconnects. With `retire` the guard kills its attempts and exits; with `leave` it waits for the next agent. */
  async stop(how: 'leave' | 'retire'): Promise<void> {
    this.#stopped = true;
    const socket = this.#socket;
    if (socket === undefined) return;
    const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
    if (how === 'retire') this.send({ type: 'retire' });
    // A retired guard closes the connection by exiting.
    if (how === 'leave') socket.end();
    await Promise.race([closed, this.#wait(WELCOME_TIMEOUT_MS)]);
    socket.destroy();
  }

  async #obtain(maxTries: number): Promise<void> {
    for (let tries = 1; !this.#stopped; tries++) {
      try {
        return await this.#connect();
      } catch (error) {
        const code = errnoOf(error);
        if (code !== 'ENOENT' && code !== 'ECONNREFUSED') this.#replace(error);
      }
      try {
        await this.#spawn();
      } catch (error) {
        this.modules.log.error({ error: messageOf(error) }, 'the guard could not be started');
        if (tries >= maxTries) throw error;
        await this.#wait(Math.min(RETRY_MS * tries, MAX_RETRY_MS));
      }
    }
  }

  async #connect(): Promise<void> {
    const socket = await new Promise<Socket>((resolve, reject) => {
      const connection = connect(guardSocketPath(this.options.directory), () =>
        resolve(connection.off('error', reject)),
      );
      connection.once('error', reject);
    });
    const lines = new LineReader();
    const { workerId, incarnation } = this.options;
    await new Promise<void>((resolve, reject) => {
      const cancel = this.modules.timers.after(WELCOME_TIMEOUT_MS, () =>
        reject(new Error('the guard does not answer')),
      );
      this.#welcome = () => {
        cancel();
        this.#socket = socket;
        resolve();
      };
      socket.on('error', () => undefined);
      socket.on('close', () => {
        cancel();
        reject(new Error('the guard closed the connection'));
        if (this.#socket === socket) this.#lost();
      });
      socket.on('data', (chunk) => {
        for (const line of lines.push(chunk)) this.#receive(JSON.parse(line) as GuardMessage, reject);
      });
      const hello = { version: GUARD_PROTOCOL_VERSION, workerId, incarnation, target: this.#target };
      socket.write(encodeLine({ type: 'hello', ...hello }));
    }).catch((error: unknown) => {
      socket.destroy();
      throw error;
    });
  }

  #receive(message: GuardMessage, refuse: (error: Error) => void): void {
    switch (message.type) {
      case 'welcome':
        this.#features = new Set(message.features ?? []);
        this.#welcome?.();
        this.modules.log.info({ guardPid: message.pid, attempts: message.attempts.length }, 'guard connected');
        return this.listener.welcomed(message.attempts);
      case 'started':
        return this.listener.started(message.process);
      case 'ended':
        return this.listener.ended(message.key, message.ending);
      case 'refused':
        return refuse(new AgentError({ code: 'guardUnusable', reason: message.code }, message.message));
    }
  }

  #lost(): void {
    this.#socket = undefined;
    if (this.#stopped) return;
    this.modules.log.warn({}, 'connection to the guard lost');
    // Retry forever: the agent cleans up a dead guard's attempts only after a new guard has connected.
    void this.#obtain(Number.POSITIVE_INFINITY);
  }

  /** Kills a guard that is running but unusable. Its attempts are lost, and the agent kills their processes. */
  #replace(error: unknown): void {
    const holder = readJsonFile(join(this.options.directory.guard, 'guard.lock')) as
      | { readonly pid: number; readonly identity: string }
      | undefined;
    this.modules.log.error({ error: messageOf(error), guardPid: holder?.pid }, 'the guard is unusable: replacing it');
    if (holder !== undefined && isSameProcess(holder.pid, holder.identity)) process.kill(holder.pid, 'SIGKILL');
  }

  async #spawn(): Promise<void> {
    const { directory, guardEntry, guard } = this.options;
    if ((statSync(directory.guardLog, { throwIfNoEntry: false })?.size ?? 0) > MAX_LOG_BYTES) {
      renameSync(directory.guardLog, `${directory.guardLog}.old`);
    }
    const log = openSync(directory.guardLog, 'a', 0o600);
    const child = spawn(process.execPath, [guardEntry, ...guardArguments({ data: directory.root, ...guard })], {
      stdio: ['ignore', 'pipe', log],
      detached: true,
    });
    closeSync(log);
    child.unref();
    const { stdout } = child;
    await new Promise<void>((resolve, reject) => {
      // The guard prints a line when it is ready. Status 75 means that another guard runs: connect to that guard.
      stdout?.once('data', () => resolve());
      child.once('error', reject);
      child.once('exit', (code) => {
        if (code === 75) return resolve();
        const message = `the guard ended with status ${code} when it started: see ${directory.guardLog}`;
        reject(new AgentError({ code: 'guardUnusable', reason: 'start' }, message));
      });
    });
    child.removeAllListeners();
    stdout?.destroy();
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.modules.timers.after(delayMs, () => resolve()));
  }
}
