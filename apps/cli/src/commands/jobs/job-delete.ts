import type { UsageCommand } from '@synod/config';
import { describeFailure, EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

export function addDelete(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('delete')
    .summary('delete finished jobs')
    .description(
      "Deletes finished jobs with their payloads, their output and their child jobs. This can't be undone. A job's " +
        'idempotency key stays in force, but a key that --unique-for has reserved becomes free. ' +
        'With several ids, unknown jobs are skipped, and --output json prints a list.',
    )
    .argument('<id...>', 'ids of the jobs')
    .option(
      '--immediate',
      "don't give waiting callers two seconds to fetch the result of a job that has just finished",
    );
  withExamples(command, [['synod job delete ID', 'remove a job from all coordinators and from later backups']]);
  command.action(async (jobIds: string[], flags: { readonly immediate?: boolean }) => {
    const deleted: { readonly jobId: string }[] = [];
    for (const jobId of jobIds) {
      try {
        const result = await session.client.delete(jobId, flags);
        deleted.push({ jobId, ...result });
        if (result.parent !== undefined) session.note(definitionNote(jobId, result.parent));
      } catch (error) {
        const { line, status } = describeFailure(error);
        if (jobIds.length === 1 || status !== EXIT.notFound) {
          for (const earlier of deleted) session.note(`job ${earlier.jobId} is deleted`);
          throw error;
        }
        session.note(line);
        session.exitStatus = status;
      }
    }
    await session.show(jobIds.length === 1 ? deleted[0] : deleted, () =>
      deleted.map(({ jobId }) => `job ${jobId} is deleted\n`).join(''),
    );
  });
}

function definitionNote(jobId: string, parent: string): string {
  return `the definition of ${jobId} stays in its parent. To delete that too, run: synod job delete ${parent}`;
}
