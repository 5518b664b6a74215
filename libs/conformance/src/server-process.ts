import { execFileSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { HANG_LIMIT_MS } from '@synod/testkit';

const ASK_AGAIN_MS = 20;

/** The path of a program, or the reason why it is missing. */
export type FoundProgram = { readonly path: string } | { readonly missing: string };

/** Runs a script in `tools/fetch`, which finds or downloads a program. With `CI=true`, a missing program is an error. */
export function findProgram(tool: string, ...args: readonly string[]): FoundProgram {
  try {
    const path = execFileSync(process.execPath, [toolAbove(__dirname, tool), ...args], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    return { path: path.trim() };
  } catch (error) {
    const missing = String((error as { readonly stderr?: unknown }).stderr ?? error).trim();
    if (process.env['CI'] === 'true') throw new Error(`CI needs it: ${missing}`, { cause: error });
    return { missing };
  }
}

/**
 * Searches parent folders for `tools/fetch/<name>`. That works from the source tree, and from a bundle under `dist/`.
 */
function toolAbove(folder: string, name: string): string {
  const tool = join(folder, 'tools/fetch', name);
  return existsSync(tool) || folder === dirname(folder) ? tool : toolAbove(dirname(folder), name);
}

/** A real server process that a test can start, freeze, kill and restart. */
export abstract class ServerProcess {
  private child: ChildProcess | undefined;

  protected abstract launch(): ChildProcess;
  protected abstract serves(): Promise<boolean>;

  /** Starts the server and resolves once it is ready for requests. */
  async start(): Promise<void> {
    const child = this.launch();
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (data: Buffer) => (output += data.toString()));
    this.child = child;
    const endsAt = Date.now() + HANG_LIMIT_MS;
    while (!(await this.serves())) {
      if (child.exitCode !== null || Date.now() > endsAt)
        throw new Error(`${child.spawnfile} does not start: ${output}`);
      await pause(ASK_AGAIN_MS);
    }
  }

  /** Suspends the server, which keeps its connections open but stops responding. */
  async freeze(): Promise<void> {
    const { child } = this;
    if (child?.pid === undefined) return;
    child.kill('SIGSTOP');
    // The signal takes effect when one thread gets to handle it, and the other threads may answer requests until then.
    while (hasRunningThread(child.pid)) await pause(1);
  }

  thaw(): void {
    this.child?.kill('SIGCONT');
  }

  /** Kills the server with SIGKILL and waits for it to exit. */
  async kill(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }
}

function hasRunningThread(pid: number): boolean {
  return readdirSync(`/proc/${pid}/task`).some((thread) => {
    try {
      return !/^State:\s+[TZ]/m.test(readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8'));
    } catch {
      // The thread has exited since it was listed.
      return false;
    }
  });
}
