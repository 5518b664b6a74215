import type { Finding } from '@synod/bundles';
import type { Bundle, ExecTaskSpec, JobSpec } from '@synod/client';
import { bundlesOf, type Place } from '@synod/job-file';
import type { CliSession } from '../session/session.js';
import { localContentOf, type NamedContent } from './local-content.js';
import { startedPrograms } from './started-programs.js';

export interface SentFileNotice {
  /** Where the user named the files. */
  readonly origin: Place;
  /** Continues a sentence that starts with the origin. */
  readonly text: string;
}

/** Says what the jobs' local files leave out, and what won't work on a worker. */
export async function sentFileNotices(jobs: readonly JobSpec[]): Promise<SentFileNotice[]> {
  const contents = localContentsOf(jobs.flatMap(bundlesOf));
  if (contents.length === 0) return [];
  const { describeFindings, findingsOfUse } = await import('@synod/bundles');
  const findings = new Map<NamedContent, Finding[]>(contents.map((it) => [it, [...it.inspection.findings]]));
  for (const task of distinct(jobs.flatMap((job) => tasksOf(job, [])))) {
    const { files = [], fetch = [] } = task;
    const local = localContentsOf(files);
    const use = { programs: startedPrograms(task), isComplete: local.length === files.length && fetch.length === 0 };
    const found = findingsOfUse(
      local.map(({ inspection }) => inspection),
      use,
    );
    for (const [index, content] of local.entries()) findings.get(content)?.push(...(found[index] ?? []));
  }
  return [...findings].flatMap(([{ origin }, found]) => describeFindings(found).map((text) => ({ origin, text })));
}

/** Prints the notices about the files that `--with` sends. Those of job files are printed with their other notices. */
export async function noteSentFiles(session: Pick<CliSession, 'note'>, job: JobSpec): Promise<void> {
  for (const { origin, text } of await sentFileNotices([job])) session.note(`${String(origin)} ${text}`);
}

function localContentsOf(bundles: readonly Bundle[]): NamedContent[] {
  return bundles.flatMap((bundle) => localContentOf(bundle) ?? []);
}

/** Lists the commands of a job, each with the files that it inherits before its own. */
function tasksOf({ exec, workflow, onFailure }: JobSpec, inherited: readonly Bundle[]): ExecTaskSpec[] {
  const files = [...inherited, ...((exec ?? workflow)?.files ?? [])];
  const others = [...(workflow?.steps.map(({ job }) => job) ?? []), ...(onFailure === undefined ? [] : [onFailure])];
  return [...(exec === undefined ? [] : [{ ...exec, files }]), ...others.flatMap((job) => tasksOf(job, files))];
}

/** A file may have thousands of jobs that start the same programs from the same large bundle. */
function distinct(tasks: readonly ExecTaskSpec[]): ExecTaskSpec[] {
  const keyOf = (task: ExecTaskSpec) => JSON.stringify([task.files, task.fetch?.length, startedPrograms(task)]);
  return [...new Map(tasks.map((task) => [keyOf(task), task])).values()];
}
