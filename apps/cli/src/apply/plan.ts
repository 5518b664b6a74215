import type { DefinitionChange } from '@synod/client';
import { bundlesOf } from '@synod/job-file';
import { placed } from '../commands/submit/submit-files.js';
import { localContentOf } from '../files/local-content.js';
import type { CliSession } from '../session/session.js';
import { waitNoticesOfFiles } from '../validation/wait-notices.js';
import { changedFilesOf, type ChangedFile } from './changed-files.js';
import { differencesOf, type Difference } from './differences.js';
import { placeOfField, readDefinitions, type FileDefinition, type ReadOptions } from './file-definitions.js';

/** A change that the cluster has planned. `source` is undefined for a deletion. */
export interface PlannedChange extends DefinitionChange {
  readonly source: FileDefinition | undefined;
  readonly changedFiles: readonly ChangedFile[];
}

export interface Plan {
  /** One entry for each definition and each deletion, in the order in which to carry them out. */
  readonly changes: readonly PlannedChange[];
  readonly leftOutJobs: number;
}

/** A change as `diff` and `apply` print it. */
export interface ShownChange extends Pick<
  DefinitionChange,
  'kind' | 'name' | 'secretChanges' | 'conflict' | 'problem' | 'warnings'
> {
  readonly action: 'create' | 'update' | 'delete';
  /** The file and line of the definition. Undefined for a deletion. */
  readonly file: string | undefined;
  readonly differences: readonly Difference[];
  /** The files that differ in a schedule's bundles. Absent if there are none, or they aren't known. */
  readonly changedFiles?: readonly ChangedFile[];
}

/** Reads job files, and asks the cluster what applying them would do. Prints the warnings on stderr. */
export async function makePlan(
  session: CliSession,
  paths: readonly string[],
  options: ReadOptions & { readonly pruneSet: string | undefined },
): Promise<Plan> {
  const { pruneSet, allowEmpty } = options;
  const { files, definitions, leftOutJobs } = await readDefinitions(session, paths, options);
  const planned = await placed(
    session.client.definitions.plan(
      definitions.map(({ definition }) => definition),
      { pruneSet, allowEmpty },
    ),
    (field) => placeOfField(definitions, field),
  );
  const sources = new Map(definitions.map((source) => [`${source.kind} ${source.definition.name}`, source]));
  const changes: PlannedChange[] = [];
  for (const change of planned) {
    const source = sources.get(titleOf(change));
    const changedFiles = await changedFilesOf(change, source?.definition.schedule?.job);
    changes.push({ ...change, source, changedFiles, problem: change.problem ?? missingFilesProblem(change, source) });
  }
  for (const change of changes) for (const warning of change.warnings) session.note(lineAbout(change, warning));
  const updated = { schedules: updatedNames(changes, 'schedule'), workdays: updatedNames(changes, 'workdays') };
  for (const notice of await waitNoticesOfFiles(session.client, files, updated)) session.note(notice);
  return { changes, leftOutJobs };
}

function updatedNames(changes: readonly DefinitionChange[], kind: DefinitionChange['kind']): string[] {
  return changes.filter((change) => change.kind === kind && change.action === 'update').map(({ name }) => name);
}

/** A job file may name a bundle by its id alone, and then this program has nothing to upload. */
function missingFilesProblem({ missingBundles }: DefinitionChange, source?: FileDefinition): string | undefined {
  const job = source?.definition.schedule?.job;
  const local = new Set(job && bundlesOf(job).flatMap((bundle) => localContentOf(bundle)?.sha256 ?? []));
  const missing = missingBundles.find((sha256) => !local.has(sha256));
  return missing && `you have not uploaded the bundle ${missing}, or it has expired: name its files instead of its id`;
}

/** Returns what `--output json` prints for a plan. Definitions that stay as they are are only counted. */
export function shownPlan({ changes: planned, leftOutJobs }: Plan) {
  const changes = planned.flatMap((change): ShownChange[] => {
    const { kind, name, action, source, secretChanges, conflict, problem, warnings } = change;
    if (action === 'none' || action === 'adopt') return [];
    const file = source?.place.position();
    const differences = differencesOf(change);
    const files = change.changedFiles.length === 0 ? {} : { changedFiles: change.changedFiles };
    return [{ kind, name, action, file, differences, ...files, secretChanges, conflict, problem, warnings }];
  });
  return { changes, unchanged: planned.length - changes.length, leftOutJobs };
}

/** Returns a line for each change that the cluster would refuse to any caller. */
export function problemLines({ changes }: Plan): string[] {
  return changes.flatMap((change) => (change.problem === undefined ? [] : [lineAbout(change, change.problem)]));
}

/** Begins a message with the change's definition, and its place if it has one. */
export function lineAbout(change: PlannedChange, message: string): string {
  return [change.source?.place.position(), titleOf(change), message].filter((part) => part !== undefined).join(': ');
}

export function titleOf({ kind, name }: Pick<DefinitionChange, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}
