import { readFileSync, statSync } from 'node:fs';
import { VERSION } from '@synod/base';
import {
  SynodClientError,
  type ClusterStatus,
  type Limit,
  type Queue,
  type Schedule,
  type SynodClient,
} from '@synod/client';
import { MAX_TEXT_BYTES, UsageError, type UsageCommand } from '@synod/config';
import { exportedFile, isExportedFile, isKnown } from '@synod/job-file';
import { exportBundles } from '../../files/export-bundles.js';
import { withExamples } from '../../flags/flags.js';
import {
  isStandardOutput,
  isStream,
  refuseUnrelatedFile,
  writeOutputFile,
  type OutputKind,
} from '../../io/output-file.js';
import { secretFieldNames } from '../../output/secret-text.js';
import type { CliSession } from '../../session/session.js';
import { exportPayloads } from '../../values/export-payloads.js';

const FINAL_STATES = ['succeeded', 'failed', 'cancelled', 'expired'];

const EXPORT: OutputKind = { name: 'export', matches: isExport };

export function addExportCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('export')
    .summary('export queues, limits and schedules as a job file')
    .description(
      'Writes schedules, working days, queue settings and named limits as YAML that `synod apply` accepts, for review or ' +
        'for moving them to another cluster. The file includes the commands and environments of scheduled jobs, but no values marked ' +
        'as secret. Large payloads and the files that scheduled jobs send are written to the folder NAME.files beside ' +
        'the file; only admins may export such files. Anything that the file cannot represent is reported on stderr; if a schedule has to be left ' +
        'out, the exit status is 1. Jobs and notifications are not exported: only a backup has them. ' +
        'The file replaces only an empty file or an export.',
    )
    .argument('[file]', 'file to write (default: standard output)')
    .option('--force', 'replace the file even if it is no export');
  withExamples(command, [
    ['synod cluster export | diff production.yaml -', 'show what was changed by hand'],
    [
      'synod cluster export all.yaml && SYNOD_ADDRESS=new:7401 synod apply all.yaml',
      'copy queues and schedules to another cluster',
    ],
  ]);
  command.action(async (given: string | undefined, { force = false }: { readonly force?: boolean }) => {
    const { client } = session;
    const file = given ?? '-';
    const isPrinted = isStandardOutput(file);
    if (!isPrinted && !force) await refuseUnrelatedFile(file, EXPORT);
    const queues = await client.queues.list();
    const limits = await listLimits(client);
    const schedules: Schedule[] = [];
    for await (const schedule of client.schedules.list()) {
      const reason = reasonToLeaveOut(schedule);
      if (reason === undefined) schedules.push(schedule);
      else {
        session.note(`schedule ${schedule.scheduleId} is left out: ${reason}`);
        session.exitStatus = 1;
      }
    }
    const workdays = await client.workdays.list();
    const target = isPrinted || isStream(file) ? undefined : file;
    const exported = await exportPayloads(session, await exportBundles(session, schedules, target), target);
    const text = exportedFile(queues, exported, isPrinted && session.writesJson ? 'json' : 'yaml', workdays, limits);
    if (text === undefined) {
      const message = 'a job has bytes that are no text, which JSON can’t hold: leave out --output json';
      throw new UsageError({ code: 'invalidCombination', option: '--output' }, message);
    }
    if (isPrinted) await session.print(Buffer.from(text));
    else {
      await writeOutputFile(file, [Buffer.from(text)], EXPORT);
      const shown = { file, queues: queues.length, limits: limits.length, schedules: schedules.length };
      await session.show(shown, () => `${file} holds ${schedules.length} schedules, and the queue settings\n`);
    }
    for (const { scheduleId, pauseReason } of schedules) noteReason(session, `schedule ${scheduleId}`, pauseReason);
    for (const { scheduleId, spec } of schedules) {
      const hidden = [...secretFieldNames(spec.job), ...(spec.webhook ? ['webhook key'] : [])].join(', ');
      if (hidden !== '')
        session.note(`schedule ${scheduleId} has secret values, which another cluster has to be given: ${hidden}`);
    }
    for (const { queue, pauseReason } of queues) noteReason(session, `queue ${queue}`, pauseReason);
    for (const { name, pauseReason } of limits) noteReason(session, `limit ${name}`, pauseReason);
    for (const name of hiddenLimits(queues, limits))
      session.note(`limit ${name} is not in it: the token doesn't cover all of its queues`);
    // Ignore a failure to list the notifications. A token that is limited to certain queues isn't allowed to list them.
    for (const { name } of await client.notifications.list().catch(() => []))
      session.note(`notification ${name} is not in it: submit its own file`);
    for (const note of leftOut(await client.clusterStatus())) session.note(note);
  });
}

/** A cluster that hasn't been upgraded from 0.8 yet has no named limits, and is exported without them. */
async function listLimits(client: SynodClient): Promise<readonly Limit[]> {
  try {
    return await client.limits.list();
  } catch (error) {
    if (error instanceof SynodClientError && error.facts.code === 'unimplemented') return [];
    throw error;
  }
}

/** Returns the names of the limits that the queues are in, and that the caller may not read. */
function hiddenLimits(queues: readonly Queue[], limits: readonly Limit[]): string[] {
  const shown = new Set(limits.map(({ name }) => name));
  return [...new Set(queues.flatMap((queue) => queue.limits))].filter((name) => !shown.has(name));
}

function isExport(path: string): boolean {
  return statSync(path).size <= MAX_TEXT_BYTES && isExportedFile(readFileSync(path, 'utf8'));
}

function reasonToLeaveOut({ spec: { job } }: Schedule): string | undefined {
  if (!isKnown(job)) return "this program doesn't know what it runs, a newer one does";
  return job.workflow?.steps.length === 0 ? 'its steps are too large to be read back: use its own file' : undefined;
}

function noteReason(session: CliSession, what: string, reason: string): void {
  if (reason !== '') session.note(`${what} is paused, and the file doesn't say why: ${reason}`);
}

/** Returns notes on what the export omits: unfinished jobs, and settings that this CLI version may not know. */
function leftOut({ jobsByState, members }: ClusterStatus): string[] {
  const unfinished = Object.entries(jobsByState).filter(([state]) => !FINAL_STATES.includes(state));
  const jobs = unfinished.reduce((sum, [, count]) => sum + count, 0);
  const others = [...new Set(members.map(({ version }) => version))].filter((it) => it !== '' && it !== VERSION);
  return [
    ...(jobs === 0 ? [] : [`${jobs} unfinished jobs are not in it: synod cluster backup keeps them`]),
    ...(others.length === 0
      ? []
      : [`coordinators run ${others.join(', ')}, and this program ${VERSION}: it leaves out what it doesn't know`]),
  ];
}
