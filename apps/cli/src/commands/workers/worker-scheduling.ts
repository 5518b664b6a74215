import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerSchedulingChange } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { CliError, EXIT } from '../../errors/failure.js';
import { checked, withExamples } from '../../flags/flags.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';
import { jobStatusLine, reportWhileWaiting } from '../../waiting/waiting.js';

const deadline = option.durationMs({ summary: '', minMs: 0, maxMs: 30 * 86_400_000 });
const wait = option.durationMs({ summary: '', minMs: 1, maxMs: 3_650 * 86_400_000 });

/** How often `drain --wait` polls the worker. */
const POLL_INTERVAL_MS = 500;

interface DrainFlags {
  readonly deadline?: number;
  readonly reason?: string;
  readonly wait?: number | true;
}

export function addSchedulingCommands(worker: UsageCommand, session: CliSession): void {
  addDrain(worker, session);
  addCordon(worker, session);
  addUndrain(worker, session);
}

function addDrain(worker: UsageCommand, session: CliSession): void {
  const command = worker
    .command('drain')
    .summary('stop assigning jobs to a worker and let its running jobs finish')
    .description(
      'Stops assigning new attempts to a worker and lets the running ones finish. With --deadline, attempts that ' +
        'are still running at the deadline are stopped, with their grace period, and rescheduled elsewhere; they do ' +
        'not count as lost. At-most-once jobs are always left to finish. The drain persists across worker restarts ' +
        'until synod worker undrain.',
    )
    .argument('<id>', 'id of the worker')
    .option(
      '--deadline <duration>',
      'time that running attempts get to finish, such as 10m (default: no limit)',
      checked('--deadline', deadline),
    )
    .option('--reason <text>', 'reason to record')
    .option(
      '--wait [duration]',
      'wait until the worker is idle; with a duration, exit with 124 if that takes longer',
      (text) => checked('--wait', wait)(text),
    );
  withExamples(command, [
    ['synod worker drain w1 --deadline 10m --reason "new kernel" --wait', 'return when the host can be shut down'],
  ]);
  command.action(async (workerId: string, flags: DrainFlags) => {
    await change(session, workerId, {
      scheduling: 'draining',
      ...(flags.deadline === undefined ? {} : { evictAfterMs: flags.deadline }),
      ...(flags.reason === undefined ? {} : { reason: flags.reason }),
    });
    if (flags.wait !== undefined) {
      const idle = untilIdle(session, workerId, flags.wait === true ? Infinity : flags.wait);
      await reportWhileWaiting(session, idle, () => drainStatus(session, workerId));
    }
    await show(session, workerId);
  });
}

function addCordon(worker: UsageCommand, session: CliSession): void {
  const command = worker
    .command('cordon')
    .summary('mark a worker as unschedulable; running jobs continue')
    .description(
      'Stops assigning new attempts to a worker. Running attempts continue. The cordon persists across worker ' +
        'restarts until synod worker undrain.',
    )
    .argument('<id>', 'id of the worker')
    .option('--reason <text>', 'reason to record');
  withExamples(command, [
    ['synod worker cordon w1 --reason "looks slow"', 'keep new jobs off the worker while you investigate'],
  ]);
  command.action(async (workerId: string, { reason }: DrainFlags) => {
    await change(session, workerId, { scheduling: 'cordoned', ...(reason === undefined ? {} : { reason }) });
    await show(session, workerId);
  });
}

function addUndrain(worker: UsageCommand, session: CliSession): void {
  const command = worker
    .command('undrain')
    .alias('uncordon')
    .summary('make a drained or cordoned worker schedulable again')
    .description(
      'Ends a drain or cordon, so that the worker receives jobs again. Attempts that the drain has not stopped ' +
        'yet continue.',
    )
    .argument('<id>', 'id of the worker');
  withExamples(command, [['synod worker undrain w1', 'let w1 receive jobs again']]);
  command.action(async (workerId: string) => {
    await change(session, workerId, { scheduling: 'active' });
    await show(session, workerId);
  });
}

function change(session: CliSession, workerId: string, wanted: WorkerSchedulingChange): Promise<void> {
  return session.client.setWorkerScheduling(workerId, wanted);
}

async function show(session: CliSession, workerId: string): Promise<void> {
  const worker = await session.client.worker(workerId);
  const { scheduling, activeAttempts } = worker;
  await session.show(worker, () => `worker ${workerId} is ${scheduling}; ${attemptsThere(activeAttempts)}\n`);
}

function attemptsThere(count: number): string {
  return `${counted(count, 'attempt runs', 'attempts run')} there`;
}

async function untilIdle(session: CliSession, workerId: string, timeoutMs: number): Promise<void> {
  const untilMs = performance.now() + timeoutMs;
  for (;;) {
    const { activeAttempts } = await session.client.worker(workerId);
    if (activeAttempts === 0) return;
    const leftMs = untilMs - performance.now();
    if (leftMs <= 0) {
      const what = `worker ${workerId} is drained, but ${attemptsThere(activeAttempts)} still`;
      const advice = 'wait on with --wait, or end them with --deadline';
      throw new CliError('waitedTooLong', `${what}; ${advice}`, EXIT.timedOut);
    }
    await pause(Math.min(POLL_INTERVAL_MS, leftMs));
  }
}

/** Describes a drain's progress: how many attempts are still active, and the status of one of their jobs. */
async function drainStatus(session: CliSession, workerId: string): Promise<string | undefined> {
  const { activeAttempts, evictAtMs } = await session.client.worker(workerId);
  if (activeAttempts === 0) return undefined;
  const until = evictAtMs === undefined ? '' : `, until ${localTime(evictAtMs)} at the latest`;
  const text = `worker ${workerId}: ${attemptsThere(activeAttempts)} still${until}`;
  const status = await statusOfOneJob(session, workerId);
  return status === undefined ? text : `${text}; ${status}`;
}

async function statusOfOneJob(session: CliSession, workerId: string): Promise<string | undefined> {
  const filter = { worker: workerId, states: ['running', 'assigned'] } as const;
  for await (const { jobId, attempts } of session.client.list(filter))
    // The list includes jobs that were lost on this worker and now run elsewhere. Skip those.
    if (attempts.at(-1)?.workerId === workerId) return jobStatusLine(session, jobId);
  return undefined;
}
