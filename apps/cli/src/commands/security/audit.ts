import type { AuditFilter, AuditRecord, AuditSubject } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { exportedFile } from '@synod/job-file';
import { ENUM_NAMES } from '@synod/wire';
import { CliError, EXIT } from '../../errors/failure.js';
import { checked, withExamples } from '../../flags/flags.js';
import { pastTimeFlag } from '../../flags/time-flags.js';
import type { Column } from '../../output/table.js';
import { localTime, shortLocalTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

const SUBJECTS = Object.keys(ENUM_NAMES.AuditSubject) as [AuditSubject, ...AuditSubject[]];
const number = option.integer({ summary: '', min: 1, max: 2 ** 48, unit: 'records' });
/** How many audit events `job show` and `schedule show` print below the job or schedule. */
const SHOWN_CHANGES = 5;

interface AuditFlags {
  readonly since?: number;
  readonly subject?: AuditSubject;
  readonly target?: string;
  readonly by?: string;
  readonly limit: number;
  readonly former?: number;
}

const COLUMNS: readonly Column<AuditRecord>[] = [
  { title: 'record', value: ({ sequence }) => String(sequence), align: 'right' },
  { title: 'time', value: ({ atMs }) => localTime(atMs), narrow: ({ atMs }) => shortLocalTime(atMs) },
  { title: 'who', value: ({ principal }) => principal || '-', shrinks: true },
  { title: 'from', value: ({ address }) => address, dispensable: 0 },
  { title: 'what', value: auditEventText, shrinks: true },
];

export function addAuditCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('audit')
    .summary('list audit events (who did what), newest first')
    .option(
      '--since <time>',
      'only events since this time: 2026-12-24T18:00Z, or 2h for two hours ago',
      pastTimeFlag('--since'),
    )
    .option(
      '--subject <kind>',
      `only events about this kind of object: ${SUBJECTS.join(', ')}`,
      checked('--subject', option.choice({ summary: '', choices: SUBJECTS })),
    )
    .option('--target <id>', 'only events about this job, queue, schedule, worker or token')
    .option('--by <text>', "only events whose caller's name contains this text, such as a token id")
    .option('--limit <number>', 'maximum number of records to list', checked('--limit', number), 100)
    .option(
      '--former <record>',
      'print the schedule or queue settings that this record deleted or replaced, as a job file',
      checked('--former', number),
    );
  withExamples(command, [
    ['synod audit --since 12h', "show last night's changes"],
    ['synod audit --former 17 > back.yaml', 'recover a deleted schedule; recreate it with synod submit back.yaml'],
  ]);
  command.action(async ({ since, subject, target, by, limit, former }: AuditFlags) => {
    if (former !== undefined) return printFormer(session, former);
    const records = await newest(session, { sinceMs: since, subject, target, principal: by }, limit + 1);
    await session.showList(records.slice(0, limit), COLUMNS, 'no records');
    if (records.length > limit) session.note(`these are the newest ${limit}: --limit shows more`);
  });
}

/** Returns the latest audit events of a job or schedule, the oldest first. */
export async function latestChanges(
  session: CliSession,
  subject: 'job' | 'schedule',
  target: string,
): Promise<AuditRecord[]> {
  return (await newest(session, { subject, target }, SHOWN_CHANGES)).reverse();
}

/** Formats the audit events of a job or schedule, one per line. */
export function changesText(records: readonly AuditRecord[]): string {
  const lines = records.map(
    ({ action, principal, address, atMs, detail }) =>
      `${action}${principal && ` by ${principal}`} from ${address}, ${localTime(atMs)}${detail && `: ${detail}`}\n`,
  );
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

async function newest(session: CliSession, filter: AuditFilter, limit: number): Promise<AuditRecord[]> {
  const records: AuditRecord[] = [];
  for await (const record of session.client.access.audit({ ...filter, pageSize: Math.min(limit, 1_000) })) {
    if (records.push(record) === limit) break;
  }
  return records;
}

async function printFormer(session: CliSession, sequence: number): Promise<void> {
  const [record] = await newest(session, { before: sequence + 1 }, 1);
  if (record?.sequence !== sequence || !(record.formerQueue || record.formerSchedule)) {
    throw new CliError(
      'recordUnknown',
      `no record ${sequence} has deleted or replaced a schedule or the settings of a queue; synod audit lists them`,
      EXIT.notFound,
    );
  }
  const { target, formerQueue: settings, formerSchedule: spec } = record;
  const queues = settings ? [{ queue: target, settings, paused: false }] : [];
  const schedules = spec ? [{ scheduleId: target, spec, paused: false }] : [];
  await session.print(Buffer.from(exportedFile(queues, schedules) ?? ''));
}

function auditEventText({ subject, target, action, detail, count }: AuditRecord): string {
  if (subject === 'submission' && action === 'uploaded') return `uploaded ${target}`;
  if (subject === 'submission') return `submitted ${counted(count, 'job', 'jobs')} to ${target}`;
  if (action === 'delivered') return `delivered ${counted(count, 'request', 'requests')} to the webhook of ${target}`;
  if (action === 'requested')
    return `asked for ${detail}${target && ` of ${target}`}${count > 1 ? `, ${count} times` : ''}`;
  // A named limit is recorded among the queues, as `limit NAME`.
  const object = subject === 'queue' && target.startsWith('limit ') ? target : `${subject}${target && ` ${target}`}`;
  return `${action} ${object}${detail && `: ${detail}`}`;
}
