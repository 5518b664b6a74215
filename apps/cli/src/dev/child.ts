import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { STOPPING_MESSAGE } from '@synod/observability';
import { CliError } from '../errors/failure.js';

/**
 * Environment variables that the development cluster's processes must not inherit. Some are settings meant only for the
 * CLI, or would contradict its `--access`. The others are present if `synod dev` itself runs as a Synod job.
 */
const NOT_INHERITED = [
  'SYNOD_JOB_ID',
  'SYNOD_ATTEMPT',
  'SYNOD_FENCING_TOKEN',
  'SYNOD_ARRAY_INDEX',
  'SYNOD_WORKER_ID',
].concat([
  'SYNOD_TOKEN',
  'SYNOD_IDENTITY_TOKEN_FILE',
  'SYNOD_CONTEXT',
  'SYNOD_OUTPUT',
  'SYNOD_DATA',
  'SYNOD_CONFIG',
  'SYNOD_COORDINATORS',
  'SYNOD_ID',
  'SYNOD_ALLOW_UNIDENTIFIED',
  'SYNOD_REQUIRE_TOKENS',
]);

export interface ChildOptions {
  readonly id: string;
  readonly main: string;
  readonly args: readonly string[];
  readonly logFile: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The coordinators' addresses. Jobs inherit them as SYNOD_ADDRESS, so that their calls reach their own cluster. */
  readonly addresses: readonly string[];
}

/** How a process ended, such as `exit status 2` or `SIGKILL`. */
export type ChildEnd = string;

/**
 * One process of the development cluster. It has its own process group, so Ctrl-C reaches only `dev`, which then stops
 * the processes in order. If `dev` is killed, the IPC channel closes and the process exits on its own.
 */
export class Child {
  readonly pid: number;
  /** Resolves when the process prints its ready line. Rejects with `childFailed` if it exits first. */
  readonly ready: Promise<void>;
  /** Resolves when the process begins to stop, or ends without notice. */
  readonly stopping: Promise<void>;
  readonly ended: Promise<ChildEnd>;
  private readonly process: ChildProcess;
  private end: ChildEnd | undefined;

  constructor(private readonly options: ChildOptions) {
    const { main, args, logFile, env, addresses } = options;
    const inherited = Object.entries(env).filter(([name]) => !NOT_INHERITED.includes(name));
    const logFd = openSync(logFile, 'a');
    const logStart = statSync(logFile).size;
    const child = spawn(process.execPath, [main, ...args], {
      detached: true,
      stdio: ['ignore', 'pipe', logFd, 'ipc'],
      env: { ...Object.fromEntries(inherited), SYNOD_ADDRESS: addresses.join(',') },
    });
    closeSync(logFd);
    this.process = child;
    this.pid = child.pid ?? 0;
    this.ended = new Promise((resolve) => {
      const finish = (end: ChildEnd) => {
        this.end ??= end;
        resolve(end);
      };
      child.once('error', (error) => finish(error.message));
      child.once('exit', (code, signal) => finish(signal ?? `exit status ${code}`));
    });
    this.stopping = new Promise((resolve) => {
      child.on('message', (message) => message === STOPPING_MESSAGE && resolve());
      void this.ended.then(() => resolve());
    });
    this.ready = this.watchReady(logStart);
    this.ready.catch(() => undefined);
  }

  get hasEnded(): boolean {
    return this.end !== undefined;
  }

  private watchReady(logStart: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const { stdout } = this.process;
      if (stdout !== null) createInterface({ input: stdout }).on('line', (line) => isReadyLine(line) && resolve());
      void this.ended.then((end) => {
        const lastMessage = lastLogMessage(this.options.logFile, logStart);
        const { id, logFile } = this.options;
        reject(
          new CliError(
            'childFailed',
            `${id} did not start (${end})${lastMessage === '' ? '' : `: ${lastMessage}`}; its log: ${logFile}`,
          ),
        );
      });
    });
  }

  signal(signal: NodeJS.Signals): void {
    if (!this.hasEnded) this.process.kill(signal);
  }

  /**
   * Sends SIGTERM, then SIGKILL if the process is still running after `deadlineMs`. Returns true if SIGKILL wasn't
   * needed.
   */
  async stop(deadlineMs: number): Promise<boolean> {
    if (this.hasEnded) return true;
    this.signal('SIGTERM');
    let inTime = true;
    const timer = setTimeout(() => {
      inTime = false;
      this.signal('SIGKILL');
    }, deadlineMs);
    await this.ended;
    clearTimeout(timer);
    return inTime;
  }
}

function isReadyLine(line: string): boolean {
  try {
    return (JSON.parse(line) as { ready?: unknown }).ready === true;
  } catch {
    return false;
  }
}

/** Returns the last plain-text line of the process's log, or else the message of its last JSON line. */
function lastLogMessage(logFile: string, from: number): string {
  const lines = linesOf(logFile, from);
  const plain = lines.filter((line) => !line.startsWith('{')).at(-1);
  if (plain !== undefined) return plain;
  try {
    const { message, error } = JSON.parse(lines.at(-1) ?? '') as {
      message?: string;
      error?: string | { message?: string };
    };
    const why = typeof error === 'string' ? error : error?.message;
    return [message, why].filter((part) => part !== undefined).join(': ');
  } catch {
    return lines.at(-1) ?? '';
  }
}

/**
 * Reads the log's lines from a byte offset. Returns none if the file is unreadable, for example because the directory
 * was removed.
 */
function linesOf(logFile: string, from: number): string[] {
  try {
    const text = readFileSync(logFile).subarray(from).toString('utf8');
    return text.split('\n').filter((line) => line.trim() !== '');
  } catch {
    return [];
  }
}
