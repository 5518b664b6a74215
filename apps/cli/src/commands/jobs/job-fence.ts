import type { FenceCheck } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

export function addCheckFence(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('check-fence')
    .summary('check whether a fencing token is still current')
    .description(
      "Checks that a fencing token belongs to the job's newest attempt and that this attempt has not ended. Exits " +
        'with 0 if so. Exits with 1 if the attempt has ended or a newer one has replaced it: the holder of the ' +
        'token must then stop writing. Use it in scripts that protect a resource which cannot compare tokens ' +
        'itself.',
    )
    .argument('<id>', 'id of the job')
    .argument('<token>', "fencing token, from the job's SYNOD_FENCING_TOKEN");
  withExamples(command, [
    [
      'synod job check-fence "$SYNOD_JOB_ID" "$SYNOD_FENCING_TOKEN" && publish',
      'inside a job: publish only if this attempt is still the current one',
    ],
  ]);
  command.action(async (jobId: string, fencingToken: string) => {
    const found = await session.client.checkFence(jobId, fencingToken);
    await session.show({ jobId, fencingToken, ...found }, (shown) => `${text(shown)}\n`);
    session.exitStatus = found.current ? EXIT.ok : EXIT.failure;
  });
}

function text({ current, newestToken, jobState }: FenceCheck): string {
  if (current) return 'current';
  if (newestToken === undefined) return `outdated: the job is ${jobState} and has no attempt`;
  return `outdated: the job is ${jobState}, its newest token is ${newestToken}`;
}
