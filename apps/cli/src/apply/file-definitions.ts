import type { Definition, DefinitionKind } from '@synod/client';
import { inOrder, placeInSchedule, plainName, type FilePlace, type JobFile } from '@synod/job-file';
import { CliError, EXIT } from '../errors/failure.js';
import { nameOfFile, sourceText } from '../io/text-file.js';
import type { CliSession } from '../session/session.js';
import { counted } from '../text/counted.js';
import { findJobFiles } from '../validation/find-job-files.js';
import { noteIgnoredJobFiles } from '../validation/ignored-job-files.js';

/** A definition, and where it stands in its job file. */
export interface FileDefinition {
  readonly kind: DefinitionKind;
  readonly definition: Definition;
  readonly place: FilePlace;
}

interface ReadDefinitions {
  readonly files: readonly JobFile[];
  readonly definitions: readonly FileDefinition[];
  readonly leftOutJobs: number;
}

export interface ReadOptions {
  readonly set?: string | undefined;
  /** If true, folders may be empty, and the files need not define anything. */
  readonly allowEmpty?: boolean | undefined;
  /** True for files that come with Synod, which the user's git repository may well ignore. */
  readonly isBuiltIn?: boolean | undefined;
}

/**
 * Reads and checks the definitions in job files and folders, and prints their warnings on stderr. One-off jobs are
 * checked too, but only counted. @throws CliError `fileMalformed`, `fileUnreadable`
 */
export async function readDefinitions(
  session: CliSession,
  given: readonly string[],
  { set, allowEmpty = false, isBuiltIn = false }: ReadOptions,
): Promise<ReadDefinitions> {
  const paths = findJobFiles(given, { allowEmpty });
  if (!isBuiltIn) await noteIgnoredJobFiles(session, paths);
  // The validation code is loaded on demand, so that other commands start without it.
  const { checkLocalFiles } = await import('../validation/check-local-files.js');
  const { files, problems, duplicates, notices, reminders } = await checkLocalFiles(session.io, paths);
  refuseProblems(
    session,
    inOrder([...problems, ...duplicates], paths.map(nameOfFile)).map(({ message }) => message),
  );
  // Without a problem, there is one parsed file for each path.
  const definitions = files.flatMap((file, index) => definitionsIn(file, paths[index] ?? ''));
  refuseProblems(
    session,
    definitions.flatMap((it) => otherSetProblems(it, set)),
  );
  for (const notice of [...notices, ...reminders]) session.note(notice);
  for (const [index, { jobs }] of files.entries()) {
    if (jobs.length === 0) continue;
    const what = counted(jobs.length, 'one-off job', 'one-off jobs');
    session.note(`left out ${what} of ${nameOfFile(paths[index] ?? '')}: only synod submit starts jobs`);
  }
  if (definitions.length === 0 && !allowEmpty) {
    const message = `there is no schedule, queue, limit, notification or set of working days in ${given.join(', ')}`;
    throw new CliError('fileMalformed', `${message}; nothing was changed`, EXIT.usage);
  }
  return {
    files,
    definitions: definitions.map((it) => ({ ...it, definition: { ...it.definition, set: set ?? it.definition.set } })),
    leftOutJobs: files.reduce((sum, { jobs }) => sum + jobs.length, 0),
  };
}

/** Maps a field of the request for a plan, such as `definitions[2].schedule.job.queue`, to its place in a job file. */
export function placeOfField(definitions: readonly FileDefinition[], field: string): string {
  const [, index, rest = ''] = /^definitions\[(\d+)\](?:\.\w+)?\.?(.*)$/.exec(field) ?? [];
  const found = definitions[Number(index)];
  if (found === undefined) return field === 'prune_set' ? '--set' : field;
  const { place, definition } = found;
  if (/^definitions\[\d+\]\.set$/.test(field)) return `the set ${definition.set}`;
  if (definition.schedule === undefined) return String(place.field(plainName(rest)));
  return String(placeInSchedule({ place, spec: definition.schedule }, `spec.${rest}`));
}

function definitionsIn(
  { workdays, queues, limits, notifications, schedules }: JobFile,
  path: string,
): FileDefinition[] {
  const file = sourceText(path);
  return [
    ...workdays.map(({ place, name, spec, set }) => entry('workdays', place, { name, set, workdays: spec })),
    ...queues.map(({ place, queue: name, settings, set, paused }) =>
      entry('queue', place, { name, set, paused, queue: settings }),
    ),
    ...limits.map(({ place, name, settings, set, paused }) =>
      entry('limit', place, { name, set, paused, limit: settings }),
    ),
    ...notifications.map(({ place, name, spec, set }) =>
      entry('notification', place, { name, set, notification: spec }),
    ),
    ...schedules.map(({ place, scheduleId: name, spec, set, paused }) =>
      entry('schedule', place, { name, set, paused, file, schedule: spec }),
    ),
  ];
}

function entry(kind: DefinitionKind, place: FilePlace, definition: Definition): FileDefinition {
  return { kind, place, definition };
}

function otherSetProblems({ place, definition }: FileDefinition, set: string | undefined): string[] {
  if (set === undefined || definition.set === undefined || definition.set === set) return [];
  return [`${String(place.at('set'))}: is ${definition.set}, but --set is ${set}: remove one of them`];
}

function refuseProblems(session: CliSession, messages: readonly string[]): void {
  if (messages.length === 0) return;
  for (const message of messages) session.note(message);
  const found = `found ${counted(messages.length, 'problem', 'problems')}`;
  throw new CliError('fileMalformed', `${found}; nothing was changed`, EXIT.usage);
}
