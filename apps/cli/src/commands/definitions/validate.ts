import type { UsageCommand } from '@synod/config';
import { inOrder } from '@synod/job-file';
import { EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import { nameOfFile } from '../../io/text-file.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';
import { findJobFiles } from '../../validation/find-job-files.js';
import { noteIgnoredJobFiles } from '../../validation/ignored-job-files.js';
import { targetsMissingInFiles } from '../../validation/unknown-targets.js';
import { misspeltWaits } from '../../validation/wait-notices.js';

interface ValidateFlags {
  readonly strict?: boolean;
}

export function addValidateCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('validate')
    .summary('check job files, without a cluster')
    .description(
      'Checks the jobs, workflows, schedules, queues, limits and notifications in job files as the cluster would, ' +
        'and that no name is defined twice. Needs no cluster. Prints each problem with its file and line, and exits with 2 ' +
        'if there is any. Also prints a notice for what is valid, but cannot do what it seems to mean.',
    )
    .argument('<path...>', 'job files, or folders to search for .yaml, .yml and .json files; - reads standard input')
    .option('--strict', 'also exit with 2 if there is a notice');
  withExamples(command, [['synod validate jobs/', 'check all job files in a folder and its subfolders']]);
  command.action((paths: string[], flags: ValidateFlags) => validate(session, paths, flags));
}

async function validate(session: CliSession, given: readonly string[], { strict }: ValidateFlags): Promise<void> {
  const paths = findJobFiles(given);
  await noteIgnoredJobFiles(session, paths);
  // The validation code is loaded on demand, so that other commands start without it.
  const { checkLocalFiles } = await import('../../validation/check-local-files.js');
  const checked = await checkLocalFiles(session.io, paths);
  const files = paths.map(nameOfFile);
  const problems = inOrder([...checked.problems, ...checked.duplicates], files);
  const missing =
    problems.length === 0 ? [...targetsMissingInFiles(checked.files), ...misspeltWaits(checked.files)] : [];
  const notices = [...checked.notices, ...missing];
  const valid = problems.length === 0 && !(strict && notices.length > 0);
  const found =
    problems.length > 0
      ? counted(problems.length, 'problem', 'problems')
      : counted(notices.length, 'notice', 'notices');
  for (const notice of [...notices, ...checked.reminders]) session.note(notice);
  for (const { message } of problems) session.note(message);
  await session.show({ valid, files, problems, notices }, () =>
    valid
      ? `${counted(files.length, 'file is', 'files are')} valid\n`
      : `checked ${counted(files.length, 'file', 'files')} and found ${found}\n`,
  );
  if (!valid) session.exitStatus = EXIT.usage;
}
