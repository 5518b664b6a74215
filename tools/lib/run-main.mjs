// Runs a built program with this process's arguments and standard streams, and exits with its status.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { ensure } from './ensure.mjs';

/** Builds the projects in `builds`, then runs the program file `main`. */
export async function runMain(main, { builds }) {
  await ensure({ builds });
  const child = spawn(process.execPath, [main, ...process.argv.slice(2)], { stdio: 'inherit' });
  // Forward signals to the child. A terminal's Ctrl-C then reaches it twice, which is harmless.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  process.exitCode = await new Promise((resolve) => {
    child.on('error', () => resolve(1));
    child.on('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal]));
  });
}
