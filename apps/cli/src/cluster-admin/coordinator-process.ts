import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { CliError, EXIT } from '../errors/failure.js';
import type { CliIo } from '../io/io.js';
import { shellWord } from '../text/shell-word.js';

/** Runs a coordinator in the foreground and resolves with its exit status. Ctrl-C shuts it down gracefully. */
export async function runCoordinator(io: CliIo, appsDir: string, args: readonly string[]): Promise<number> {
  const main = installedProgram(appsDir, 'main.cjs', args);
  // Detach the child into its own process group. Otherwise each Ctrl-C would reach it twice: from the terminal and
  // from the CLI.
  const child = spawn(process.execPath, [main, ...args], {
    stdio: ['inherit', 'pipe', 'pipe'],
    detached: true,
    env: { ...io.env },
  });
  io.useOutputAsLog();
  createInterface({ input: child.stdout }).on('line', (line) => io.stdout.write(`${line}\n`));
  createInterface({ input: child.stderr }).on('line', (line) => io.stderr.write(`${line}\n`));
  const stopListening = io.onInterrupt(() => child.kill('SIGTERM'));
  try {
    return await new Promise<number>((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code, signal) => resolve(code ?? 128 + constants.signals[signal ?? 'SIGTERM']));
    });
  } finally {
    stopListening();
  }
}

/**
 * Runs one of the offline tools that are built beside the coordinator, and resolves with the JSON document that it
 * prints. Such a tool reports a problem as one line on stderr, which becomes the error's message.
 */
export async function runCoordinatorTool(
  io: CliIo,
  appsDir: string,
  tool: string,
  args: readonly string[],
): Promise<unknown> {
  const child = spawn(process.execPath, [installedProgram(appsDir, `${tool}.cjs`, args), ...args], {
    stdio: ['inherit', 'pipe', 'pipe'],
    env: { ...io.env },
  });
  const [stdout, stderr, [code, signal]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<[number | null, NodeJS.Signals | null]>,
  ]);
  if (code === 0) return JSON.parse(stdout);
  const problem = stderr.trim().replace(`${tool}: `, '') || `${tool} ended with ${signal ?? `status ${code}`}`;
  throw new CliError('childFailed', problem, code ?? EXIT.failure);
}

/** Returns the path of a program in the coordinator's folder. If it is missing, says how to run it with `args`. */
function installedProgram(appsDir: string, file: string, args: readonly string[]): string {
  const path = join(appsDir, 'coordinator', file);
  if (existsSync(path)) return path;
  const itself = `node synod-coordinator-VERSION/${file} ${args.map(shellWord).join(' ')}`;
  throw new CliError('buildMissing', `the coordinator is not installed beside this program; run it itself: ${itself}`);
}
