import { killSelf, limitingMemoryGroup, standardError } from '@synod/observability';
import { dataDirectory, guardSocketPath } from '../shared/storage/data-directory.js';
import { hostClock, hostTimers, jsonLogger, messageOf } from '../shared/platform/platform.js';
import { localHost } from './execution/attempt-host.js';
import { inheritedEnvironment } from '../shared/execution/inherited-environment.js';
import { Cgroups } from '../shared/resources/cgroups.js';
import { FifoPool } from './output/fifo-pool.js';
import { outputLimits } from './output/output-file.js';
import { givenFileLimit } from './resources/file-limit.js';
import { commandMemory } from './resources/command-memory.js';
import { MemoryMonitor } from './resources/memory-monitor.js';
import { httpRequester } from './http-tasks/requester.js';
import { Guard } from './guard.js';
import { lockGuardDirectory } from './lock.js';
import type { GuardArguments } from '../shared/protocol/guard-arguments.js';
import { listenForAgents } from './server.js';
import { Watchdog } from './watchdog.js';

const MEMORY_KILLS_INTERVAL_MS = 1_000;

/**
 * Starts the guard, the helper process that runs jobs for a worker agent. Resolves when the guard's socket accepts
 * connections. The guard then runs until it has nothing left to do.
 */
export async function runGuard(given: GuardArguments): Promise<void> {
  const directory = dataDirectory(given.data);
  const log = jsonLogger((line) => standardError().write(line), { name: 'guard', pid: process.pid });
  const unlock = lockGuardDirectory(directory.guard);
  const fifos = new FifoPool(directory.guard, { log });
  const leases = new Watchdog(directory.guard, { log, timers: hostTimers });
  const exit = (): void => {
    leases.stop();
    fifos.dispose();
    unlock();
    log.info({}, 'guard stops');
    process.exit(0);
  };
  const limits = outputLimits(given.streamBytes);
  const cgroups =
    given.cgroup === undefined ? undefined : Cgroups.open(given.cgroup, directory.root, { timers: hostTimers, log });
  const env = inheritedEnvironment(process.env);
  const guard = new Guard(
    { directory, orphanGraceMs: given.orphanGraceMs },
    {
      clock: hostClock,
      timers: hostTimers,
      log,
      host: localHost({
        env,
        fifos,
        cgroups,
        openFiles: givenFileLimit(),
        limits,
        clock: hostClock,
        timers: hostTimers,
        log,
      }),
      leases,
      requests: httpRequester({ clock: hostClock, timers: hostTimers, directory }),
      containers: { env, limits, clock: hostClock, timers: hostTimers, log },
      exit,
      // Load gRPC only on demand. This process contacts a coordinator itself only after its worker agent has died.
      report: async (report, signal) => {
        const { reportGuardEnded } = await import('./final-report.js');
        await reportGuardEnded(report, signal, { log, directory });
      },
    },
  );
  const { maxMemoryPercent } = given;
  const group = limitingMemoryGroup();
  if (maxMemoryPercent !== undefined && group !== undefined) {
    const measure = () => commandMemory(guard.commands());
    new MemoryMonitor(maxMemoryPercent, { group, measure, timers: hostTimers, log }).start();
  }
  process.on('uncaughtException', (error) => {
    // Log the error and die without cleaning up. The worker agent will notice that this process is gone, and will kill
    // the jobs that this process started.
    log.error({ error: error.stack ?? messageOf(error) }, 'guard failed');
    killSelf();
  });
  // Keep this process (the guard, which runs the jobs) alive on these signals. They are meant to stop the worker agent,
  // which then tells the guard what to do with the jobs.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => guard.unitStops(signal));
  const server = await listenForAgents(guardSocketPath(directory), guard, { log });
  if (cgroups === undefined) return;
  // A new agent may mean that the service was restarted, which discards the limits of the running attempts.
  server.on('connection', () => cgroups.restore());
  server.on('connection', (socket) => socket.once('close', () => cgroups.rememberMemoryKills()));
  hostTimers.every(MEMORY_KILLS_INTERVAL_MS, () => cgroups.rememberMemoryKills());
}
