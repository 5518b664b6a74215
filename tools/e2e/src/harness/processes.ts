import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { createWriteStream, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { killOnExit } from './leftovers.js';
import { until } from './until.js';

/** The repository's root, where `dist/` is. */
export const ROOT = rootAbove(__dirname);

/** Searches upwards for the repository's root, so that it is found both from source and from a bundle in `dist/`. */
function rootAbove(folder: string): string {
  if (existsSync(join(folder, 'nx.json'))) return folder;
  if (dirname(folder) === folder) throw new Error('the repository was not found above this file');
  return rootAbove(dirname(folder));
}

/** The Node that runs Synod's own programs. The tests themselves may run on Bun, and tools/matrix then names a Node. */
export const NODE = process.env['SYNOD_E2E_NODE'] ?? process.execPath;

export type AppName = 'coordinator' | 'worker-agent' | 'registry' | 'cli';

/** The path of a built app's entry point. */
export function appMain(app: AppName): string {
  const main = join(ROOT, 'dist', 'apps', app, 'main.cjs');
  if (!existsSync(main)) throw new Error(`${app} is not built: npx nx build ${app}`);
  return main;
}

/** A long-running Synod process, such as a coordinator or an agent. */
export class AppProcess {
  readonly exited: Promise<{ code: number | null; signal: NodeJS.Signals | null }>;
  private readonly child: ChildProcess;
  private stderrText = '';

  constructor(
    readonly app: AppName,
    readonly id: string,
    args: readonly string[],
    logFile: string,
    /**
     * A command to run the app under, such as `strace -D`. That command must leave the app as the direct child of this
     * process.
     */
    wrapper: readonly string[] = [],
    /**
     * If set, the app is started from this folder, which holds a different build of the apps. The working directory is
     * then the app's subfolder there.
     */
    apps?: string,
    /** Environment variables besides those of the tests. */
    env: NodeJS.ProcessEnv = {},
  ) {
    const main = apps === undefined ? appMain(app) : join(apps, app, 'main.cjs');
    const [command = '', ...rest] = [...wrapper, NODE, main, ...args];
    this.child = spawn(command, rest, {
      env: { ...ownEnv(), ...env },
      ...(apps === undefined ? {} : { cwd: join(apps, app) }),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    killOnExit(this.child);
    this.child.stderr?.on('data', (data: Buffer) => {
      this.stderrText = (this.stderrText + data.toString()).slice(-64 * 1024);
    });
    this.child.stderr?.pipe(createWriteStream(logFile, { flags: 'a' }));
    this.exited = new Promise((settle) => {
      this.child.once('exit', (code, signal) => {
        settle({ code, signal });
      });
      // A process that failed to spawn emits `error` but never `exit`.
      this.child.on('error', (error) => {
        this.stderrText += error.message;
        if (this.child.pid === undefined) settle({ code: null, signal: null });
      });
    });
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** The last 64 KiB of the process's stderr. */
  get stderr(): string {
    return this.stderrText;
  }

  /**
   * Waits for the JSON line that the process prints on stdout when it is ready, and returns that line parsed. Rejects
   * if the process exits first.
   */
  async ready(
    limitMs = HANG_LIMIT_MS,
  ): Promise<{ readonly id: string; readonly address?: string; readonly httpAddress?: string }> {
    const line = await this.lineThat((text) => text.startsWith('{"ready":true'), limitMs);
    return JSON.parse(line) as { id: string; address?: string; httpAddress?: string };
  }

  /** Resolves when the process prints this line on stdout. */
  async line(text: string): Promise<void> {
    await this.lineThat((line) => line === text);
  }

  /** Resolves with the first line on stdout that matches. */
  lineThat(matches: (line: string) => boolean, limitMs = HANG_LIMIT_MS): Promise<string> {
    return new Promise((settle, reject) => {
      const hangTimer = setTimeout(() => {
        reject(new Error(`${this.app} ${this.id} was not ready after ${String(limitMs)} ms: ${this.stderr}`));
      }, limitMs);
      let text = '';
      this.child.stdout?.on('data', (data: Buffer) => {
        text += data.toString();
        const line = text.split('\n').find(matches);
        if (line === undefined) return;
        clearTimeout(hangTimer);
        settle(line);
      });
      void this.exited.then(({ code, signal }) => {
        clearTimeout(hangTimer);
        reject(
          new Error(`${this.app} ${this.id} ended before it was ready (${String(code ?? signal)}): ${this.stderr}`),
        );
      });
    });
  }

  /**
   * Waits for the process to exit by itself. On timeout, throws an error whose `cause` holds the end of the process's
   * stderr.
   */
  async waitForExit(): Promise<{ code: number | null; signal: NodeJS.Signals | null }> {
    const hasEnded = (): true => {
      if (this.isRunning) throw new Error(this.stderr);
      return true;
    };
    await until(`the end of ${this.app} ${this.id}`, hasEnded);
    return this.exited;
  }

  kill(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Sends this signal and waits for the process to exit. */
  async end(signal: NodeJS.Signals): Promise<{ code: number | null; signal: NodeJS.Signals | null }> {
    this.kill(signal);
    return this.exited;
  }
}

export interface Finished {
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command to completion and collects its output. */
export function runToEnd(
  command: string,
  args: readonly string[],
  options: { readonly env?: NodeJS.ProcessEnv; readonly cwd?: string; readonly stdin?: string } = {},
): Promise<Finished> {
  const child = spawn(command, args, {
    cwd: options.cwd ?? ROOT,
    env: { ...([NODE, process.execPath].includes(command) ? ownEnv() : process.env), ...options.env },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  killOnExit(child);
  child.stdin.on('error', () => undefined);
  child.stdin.end(options.stdin ?? '');
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (data: Buffer) => (stdout += data.toString()));
  child.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
  return new Promise((settle, reject) => {
    child.once('error', reject);
    child.once('close', (status, signal) => {
      settle({ status, signal, stdout, stderr });
    });
  });
}

/** Runs a shell script that must succeed, and returns its output. */
export async function shell(cwd: string, script: string, env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { status, stdout, stderr } = await runToEnd('bash', ['-ec', script], { cwd, env });
  if (status !== 0) throw new Error(`${script} failed:\n${stdout}${stderr}`);
  return stdout;
}

/**
 * The environment for Synod's processes. It omits NODE_EXTRA_CA_CERTS, which they don't need and which makes Node load
 * all its CA certificates at startup.
 */
export function ownEnv(): NodeJS.ProcessEnv {
  return { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
}
