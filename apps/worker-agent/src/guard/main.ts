import { setFlagsFromString } from 'node:v8';
import { standardError } from '@synod/observability';
import { messageOf } from '../shared/platform/platform.js';
import { runGuard } from './bootstrap.js';
import { GuardError } from '../shared/platform/errors.js';
import { parseGuardArguments } from '../shared/protocol/guard-arguments.js';
import { smallHeapFlags } from './v8-flags.js';

for (const flag of smallHeapFlags(process.versions.node)) setFlagsFromString(flag);

/** Exit status when another guard already serves the directory. The agent then connects to that guard. */
const EXIT_RUNNING = 75;

async function main(): Promise<void> {
  try {
    await runGuard(parseGuardArguments(process.argv.slice(2)));
    process.stdout.write('ready\n');
  } catch (error) {
    standardError().write(`guard: ${messageOf(error)}\n`);
    process.exit(error instanceof GuardError && error.code === 'guardRunning' ? EXIT_RUNNING : 1);
  }
}

void main();
