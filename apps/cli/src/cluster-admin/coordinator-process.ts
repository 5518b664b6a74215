import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { CliError } from '../errors/failure.js';
import type { CliIo } from '../io/io.js';
import { shellWord } from '../text/shell-word.js';

/** Runs a coordinator in the foreground and resolves with its exit status. Ctrl-C shuts it down gracefully. */
export async function runCoordinator(io: CliIo, appsDir: string, args: readonly string[]): Promise<number> {
  const main = join(appsDir, 'coordinator', 'main.cjs');
  if (!existsSync(main)) {
    const itself = `node synod-coordinator-VERSION/main.cjs ${args.map(shellWord).join(' ')}`;
    throw new CliError(
      'buildMissing',
      `the coordinator is not installed beside this program; run it itself: ${itself}`,
    );
  }
  // Detach the child into its own process group. Otherwise each Ctrl-C would reach it twice: from the terminal and
  // from the CLI.
  const child = spawn(process.execPath, [main, ...args], {
    stdio: ['inherit', 'pipe', 'pipe'],
    detached: true,
    env: { ...io.env },
  });
  child.stdout.on('data', (data: Buffer) => io.stdout.write(data));
  child.stderr.on('data', (data: Buffer) => io.stderr.write(data));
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
