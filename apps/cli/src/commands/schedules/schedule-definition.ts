import type { ScheduleSpec, SetScheduleResult } from '@synod/client';
import { option, UsageError, type UsageCommand } from '@synod/config';
import { Option } from 'commander';
import { checked } from '../../flags/flags.js';
import { addHttpFlags } from '../../job-options/http-options.js';
import { addJobFlags } from '../../job-options/job-options.js';
import { webhookKeyText } from '../../output/webhook-text.js';
import { noteNextTimes } from '../../schedule-options/next-times.js';
import { removedSettings } from '../../schedule-options/removed-settings.js';
import type { DefinitionFlags } from '../../schedule-options/schedule-edits.js';
import { addRulesFlags, addTimingFlags } from '../../schedule-options/schedule-options.js';
import { addWebhookFlags } from '../../schedule-options/webhook-options.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';
import { waitNoticesOfUpdate } from '../../validation/wait-notices.js';
import { addPayloadFlags } from '../../values/payload-flags.js';

export interface RevisionFlags {
  readonly ifRevision?: number;
}

const revision = option.integer({ summary: '', min: 0, max: Number.MAX_SAFE_INTEGER, unit: 'count' });

/** Adds the arguments and flags that `schedule create` and `schedule edit` share. */
export function addDefinitionFlags(command: UsageCommand, ifRevision: string): void {
  command
    .argument('<id>', 'id of the schedule')
    .argument('[command...]', 'the command and its arguments, after --')
    .option('--handler <name>', 'run this handler of an SDK worker instead of a command');
  addPayloadFlags(command);
  command.addOption(new Option('--if-revision <n>', ifRevision).argParser(checked('--if-revision', revision)));
  addTimingFlags(command);
  addRulesFlags(command);
  addWebhookFlags(command);
  addJobFlags(addHttpFlags(command));
}

/**
 * Prints the result of creating or updating a schedule, and its next times. Warns if the update removed settings that the user didn't
 * mention, and appends `advice` to that warning.
 */
export async function reportScheduleChange(
  session: CliSession,
  id: string,
  set: SetScheduleResult,
  before: ScheduleSpec | undefined,
  spec: ScheduleSpec,
  advice = '',
): Promise<void> {
  const keyLine = set.webhookKey === undefined ? '' : `${webhookKeyText(id, set.webhookKey)}\n`;
  await session.show({ scheduleId: id, ...set }, () => `${id} is ${set.change} (revision ${set.revision})\n${keyLine}`);
  noteWarnings(session, set);
  if (set.change !== 'unchanged') await noteNextTimes(session, id);
  if (before === undefined || set.change !== 'updated') return;
  const gone = removedSettings(before, spec, (await session.client.schedules.get(id)).spec);
  if (gone.length > 0) session.note(`${id} no longer has ${gone.join(', ')}${advice}`);
  for (const notice of await waitNoticesOfUpdate(session.client, id, spec)) {
    if (!set.warnings?.includes(notice)) session.note(notice);
  }
}

export function refuseKey({ idempotencyKey, idempotencyKeyLifetime }: DefinitionFlags): void {
  if (idempotencyKey === undefined && idempotencyKeyLifetime === undefined) return;
  throw new UsageError(
    { code: 'invalidCombination', option: '--idempotency-key' },
    '--idempotency-key is for one job; a schedule fires once for each of its times anyway',
  );
}
