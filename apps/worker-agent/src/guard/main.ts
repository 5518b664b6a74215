import { setFlagsFromString } from 'node:v8';
import { messageOf } from '../platform/platform.js';
import { runGuard } from './bootstrap.js';
import { GuardError } from './errors.js';
import { parseGuardArguments } from './options.js';

// Keep V8's young generation at its initial size. Node starts each command with fork(), whose cost grows with the memory
// of this process, and a busy guard would otherwise add 25 MB of it.
setFlagsFromString('--semi-space-growth-factor=1');

/** Exit status when another guard already serves the directory. The agent then connects to that guard. */
const EXIT_RUNNING = 75;

async function main(): Promise<void> {
  try {
    await runGuard(parseGuardArguments(process.argv.slice(2)));
    process.stdout.write('ready\n');
  } catch (error) {
    process.stderr.write(`guard: ${messageOf(error)}\n`);
    process.exit(error instanceof GuardError && error.code === 'guardRunning' ? EXIT_RUNNING : 1);
  }
}

void main();
