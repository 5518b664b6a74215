import { spawn, type ChildProcess } from 'node:child_process';
import type { Writable } from 'node:stream';
import type { CancelTimer, Timers } from '@synod/base';
import { messageOf } from '../platform/platform.js';
import { signalGroup } from '../platform/process-table.js';
import { ContainerError } from './errors.js';

/** How much of a client's stdout is kept. It is enough for a list of thousands of containers. */
const MAX_STDOUT_CHARACTERS = 4 * 1024 * 1024;
/** How much of the end of a client's stderr is kept for error messages. */
const MAX_STDERR_CHARACTERS = 2_048;

export interface CallOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly cwd?: string | undefined;
  /** An open file to use as standard input. */
  readonly stdin?: number | undefined;
  /** Streams that receive the client's output. They are not ended. */
  readonly stdout?: Writable | undefined;
  readonly stderr?: Writable | undefined;
}

export interface CallResult {
  /** Null if the client was killed. */
  readonly status: number | null;
  /** Empty if the output went to a stream. */
  readonly stdout: string;
  /** The end of the client's stderr. */
  readonly stderr: string;
}

/** One run of an engine's command-line client, in a process group of its own. */
export class EngineCall {
  /** Resolves when the client has exited and its output is read. Rejects with `engineUnavailable` if it can't start. */
  readonly result: Promise<CallResult>;
  readonly #child: ChildProcess;
  #hasEnded = false;
  #cancelKill: CancelTimer | undefined;
  #abandon: () => void = () => undefined;

  constructor(program: string, args: readonly string[], options: CallOptions) {
    const child = spawn(program, args, {
      env: options.env,
      cwd: options.cwd,
      stdio: [options.stdin ?? 'ignore', 'pipe', 'pipe'],
      detached: true,
    });
    this.#child = child;
    let stdout = '';
    let stderr = '';
    if (options.stdout === undefined) {
      child.stdout?.setEncoding('utf8').on('data', (text: string) => {
        if (stdout.length < MAX_STDOUT_CHARACTERS) stdout += text;
      });
    } else {
      child.stdout?.pipe(options.stdout, { end: false });
    }
    if (options.stderr !== undefined) child.stderr?.pipe(options.stderr, { end: false });
    child.stderr?.on('data', (chunk: Buffer) => {
      stderr = (stderr + chunk.subarray(-MAX_STDERR_CHARACTERS).toString()).slice(-MAX_STDERR_CHARACTERS);
    });
    this.result = new Promise<CallResult>((resolve, reject) => {
      child.once('close', (status) => resolve({ status, stdout, stderr }));
      child.on('error', (error) => {
        reject(new ContainerError({ code: 'engineUnavailable' }, `${program} can't be run: ${messageOf(error)}`));
      });
      this.#abandon = () => resolve({ status: null, stdout, stderr });
    }).finally(() => {
      this.#hasEnded = true;
      this.#cancelKill?.();
    });
  }

  /** Undefined if the client could not be started. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Sends SIGTERM to the client, so that it can clean up. */
  terminate(): void {
    if (!this.#hasEnded && this.pid !== undefined) signalGroup(this.pid, 'SIGTERM');
  }

  /** Kills the client unless it exits within `delayMs`. The result then resolves without waiting for its output. */
  killAfter(delayMs: number, timers: Timers): void {
    if (this.#hasEnded || this.#cancelKill !== undefined) return;
    this.#cancelKill = timers.after(delayMs, () => {
      if (this.pid !== undefined) signalGroup(this.pid, 'SIGKILL');
      for (const stream of [this.#child.stdout, this.#child.stderr]) stream?.unpipe().destroy();
      this.#abandon();
    });
  }
}

/** Matches the line with which a client, or a program that Podman runs, starts to report an error. */
const ERROR_LINE = /^(docker: )?Error\b|^ERRO\[|\blevel=error\b/;
/** Matches empty lines, warnings, advice to read the help, and what Docker's client logs after every failed start. */
const NOISE_LINE =
  /^\s*$|^WARN|\blevel=warning\b|^(Run|See) '.*--help'|error waiting for container: (context canceled)?"?\s*$/;

/** Returns the part of a client's stderr that names the cause of its failure, without passwords in URLs. */
export function causeOf({ status, stderr }: CallResult): string {
  const [beforeUsage = ''] = stderr.split(/^Usage:/m);
  const lines = beforeUsage.split('\n').filter((line) => !NOISE_LINE.test(line));
  const firstError = lines.findIndex((line) => ERROR_LINE.test(line));
  const cause = lines.slice(Math.max(firstError, 0)).join(' ').trim();
  if (cause === '') return status === null ? 'the client was killed' : `exit status ${status}`;
  return cause.replace(/^(docker: )?Error( response from daemon)?: /, '').replaceAll(/:\/\/[^\s/]+@/g, '://');
}
