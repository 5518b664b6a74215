import type { UsageCommand } from '@synod/config';
import { inOrder } from '@synod/job-file';
import { EXIT } from '../errors/failure.js';
import { withExamples } from '../flags/flags.js';
import { nameOfFile } from '../io/text-file.js';
import type { CliSession } from '../session/session.js';
import { counted } from '../text/counted.js';
import { findJobFiles } from '../validation/find-job-files.js';
import { noteIgnoredJobFiles } from '../validation/ignored-job-files.js';

export function addValidateCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('validate')
    .summary('check job files, without a cluster')
    .description(
      'Checks the jobs, workflows, schedules, queues and notifications in job files as the cluster would, and that ' +
        'no name is defined twice. Needs no cluster. Prints each problem with its file and line, and exits with 2 ' +
        'if there is any.',
    )
    .argument('<path...>', 'job files, or folders to search for .yaml, .yml and .json files; - reads standard input');
  withExamples(command, [['synod validate jobs/', 'check all job files in a folder and its subfolders']]);
  command.action((paths: string[]) => validate(session, paths));
}

async function validate(session: CliSession, given: readonly string[]): Promise<void> {
  const paths = findJobFiles(given);
  await noteIgnoredJobFiles(session, paths);
  // The validation code is loaded on demand, so that other commands start without it.
  const { checkLocalFiles } = await import('../validation/check-local-files.js');
  const checked = await checkLocalFiles(session.io, paths);
  const files = paths.map(nameOfFile);
  const problems = inOrder([...checked.problems, ...checked.duplicates], files);
  const valid = problems.length === 0;
  for (const notice of checked.notices) session.note(notice);
  for (const { message } of problems) session.note(message);
  await session.show({ valid, files, problems }, () =>
    valid
      ? `${counted(files.length, 'file is', 'files are')} valid\n`
      : `checked ${counted(files.length, 'file', 'files')} and found ${counted(problems.length, 'problem', 'problems')}\n`,
  );
  if (!valid) session.exitStatus = EXIT.usage;
}
