import { dirname, join } from 'node:path';
import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';

/** The path of the guard program, which runs the jobs. The build puts it in the same directory as the agent. */
const guardEntry = join(dirname(process.argv[1] ?? ''), 'guard.cjs');

/**
 * How long a graceful stop may take before the process is ended by force. It is longer than any `--stop-timeout`. Jobs
 * that must run at most once can't be retried elsewhere, so a stopping agent waits for them even beyond that timeout.
 */
const STOP_DEADLINE_MS = 24 * 3_600_000;

void runApp({
  name: 'worker-agent',
  start: ({ signal }) => bootstrap(process.argv.slice(2), process.env, { signal, guardEntry }),
  stopDeadlineMs: STOP_DEADLINE_MS,
});
