import type { UsageCommand } from '@synod/config';
import { describeFailure, EXIT } from '../../errors/failure.js';
import { unsentFileHint } from '../../files/unsent-file-hint.js';
import { checked, withExamples } from '../../flags/flags.js';
import { FORCE_CANCEL } from '../../job-options/force-flag.js';
import { failedChildText, jobText } from '../../output/job-text.js';
import type { CliSession } from '../../session/session.js';
import { statusOfResult } from '../../values/result-status.js';
import { failedChildOf } from '../../waiting/failed-child.js';
import { reportOutcomeAndTail } from '../../waiting/outcome.js';
import { waitForJob, waitTimeout } from '../../waiting/timed-wait.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { changesText, latestChanges } from '../security/audit.js';
import { cancelTogether } from './cancel-together.js';
import { addJobChangeCommands } from './job-change.js';
import { addDelete } from './job-delete.js';
import { addDownload } from './job-download.js';
import { addCheckFence } from './job-fence.js';
import { addLines } from './job-lines.js';
import { addLogs } from './job-logs.js';
import { latestProgress } from './job-progress.js';
import { addSend } from './job-send.js';
import { addSignal } from './job-signal.js';
import { outdatedDaysOf, repairAdvice } from '../cluster/repair-advice.js';
import { stepWarning } from '../submit/step-warning.js';

export function addJobCommand(root: UsageCommand, session: CliSession): void {
  const job = root.command('job').summary('inspect, cancel, retry, change, delete or wait for a job');
  addShow(job, session);
  addLogs(job, session);
  addLines(job, session);
  addDownload(job, session);
  addCancel(job, session);
  addWait(job, session);
  addSignal(job, session);
  addSend(job, session);
  addCheckFence(job, session);
  addJobChangeCommands(job, session);
  addDelete(job, session);
}

function addShow(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('show')
    .summary('show a job, its attempts and its durable steps')
    .argument('<id>', 'id of the job');
  withExamples(command, [['synod job show ID --output json', 'print an object with jobId, state, attempts[], …']]);
  addWatchFlag(command).action(async (jobId: string, flags: WatchFlags) =>
    watching(session, flags, async () => {
      const found = await session.client.get(jobId, { loadResult: false });
      const progress = await latestProgress(session.client, found);
      const warning = await stepWarning(session.client, found);
      if (session.structured) return session.print(session.document({ ...found, progress, warning }));
      const child = await failedChildOf(session.client, found);
      const details = {
        job: found,
        progress,
        warning,
        child,
        hint: unsentFileHint(found, child?.job),
        repairs: await repairAdvice(session.client, outdatedDaysOf([found])),
        changes: await latestChanges(session, 'job', found.jobId),
      };
      await session.describe(details, (shown) =>
        [
          jobText(shown.job, session.paint, shown.progress, shown.warning, shown.repairs),
          shown.child === undefined ? '' : failedChildText(shown.child.name, shown.child.job, session.paint),
          shown.hint === undefined ? '' : `${shown.hint}\n`,
          changesText(shown.changes),
        ].join(''),
      );
    }),
  );
}

function addCancel(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('cancel')
    .summary('cancel jobs')
    .description(
      'Cancels jobs. A running job gets SIGTERM, then SIGKILL after its grace period. A handler with ' +
        '--clean-up-timeout may first undo its work. Finished jobs are left unchanged, but --force ends the ' +
        'waits of other jobs for their stopped handlers. ' +
        'With several ids, each job is tried, and --output json prints a list.',
    )
    .argument('<id...>', 'ids of the jobs')
    .option('--reason <text>', 'reason to record')
    .option(...FORCE_CANCEL);
  withExamples(command, [['synod job cancel ID --reason "wrong input"', 'cancel a job and record the reason']]);
  command.action(async (jobIds: string[], flags: { readonly reason?: string; readonly force?: boolean }) => {
    const cancelledTogether = await cancelTogether(session.client, jobIds, flags);
    const cancelled: Cancelled[] = [];
    for (const jobId of jobIds) {
      if (cancelledTogether.has(jobId)) {
        cancelled.push({ jobId, alreadyFinal: false });
        continue;
      }
      try {
        cancelled.push({ jobId, ...(await session.client.cancel(jobId, flags)) });
      } catch (error) {
        const { line, status } = describeFailure(error);
        if (jobIds.length === 1 || status !== EXIT.notFound) throw error;
        session.note(line);
        session.exitStatus = status;
      }
    }
    const [only] = cancelled;
    await session.show(jobIds.length === 1 ? only : cancelled, () => cancelled.map(cancelledText).join(''));
  });
}

interface Cancelled {
  readonly jobId: string;
  readonly alreadyFinal: boolean;
  readonly endedWaits?: boolean;
}

function cancelledText({ jobId, alreadyFinal, endedWaits }: Cancelled): string {
  if (endedWaits) return `job ${jobId} had ended before, and other jobs now no longer wait for its stopped handlers\n`;
  return alreadyFinal ? `job ${jobId} had ended before\n` : `job ${jobId} is being cancelled\n`;
}

function addWait(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('wait')
    .summary('wait for a job to finish')
    .description(
      "Waits for a job to finish and prints its state. Like synod run, exits with the exit status of the job's " +
        'command. Exits with 124 if --timeout expires first.',
    )
    .argument('<id>', 'id of the job')
    .option('--timeout <duration>', 'maximum time to wait, such as 30s', checked('--timeout', waitTimeout));
  withExamples(command, [
    ['synod job wait ID --timeout 10m', 'wait up to ten minutes; the exit status gives the result'],
  ]);
  command.action(async (jobId: string, flags: { readonly timeout?: number }) => {
    const found = await waitForJob(session, jobId, flags.timeout);
    await session.show(found, () => `${found.state}\n`);
    session.exitStatus = (await reportOutcomeAndTail(session, found)) || statusOfResult(session, found);
  });
}
