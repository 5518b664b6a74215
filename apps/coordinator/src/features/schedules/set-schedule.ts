import { hasMasks, newWebhookKey, setScheduleFromWire, withKeptSecrets } from '@synod/contracts';
import { formatTiming } from '@synod/cron';
import { SECRET_MASK } from '@synod/jobs';
import type { JobsView, SetSchedule } from '@synod/jobs';
import type { WireSetScheduleRequest } from '@synod/wire';
import { checkTimeZone, timesOfRequest } from './schedule-timing.js';
import { checkStepsInSlices } from '../workflows/index.js';

export interface SetScheduleModules {
  readonly view: JobsView;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
}

/**
 * Returns the command that creates or replaces a schedule. Clients see a schedule's secrets only as masked
 * placeholders. If the request contains such a placeholder, the existing schedule's secret is kept in its place. A
 * webhook without a key also keeps the existing key, or else gets a new one, which is returned as `webhookKey`.
 */
export async function setScheduleCommand(
  { view, readPoint }: SetScheduleModules,
  request: WireSetScheduleRequest,
): Promise<{ readonly command: SetSchedule; readonly webhookKey?: string | undefined }> {
  const { spec } = request;
  const lacksKey = spec?.webhook?.key === '' || spec?.webhook?.key === SECRET_MASK;
  if (!spec?.job || !(lacksKey || hasMasks(spec.job))) return { command: await commandOf(request) };
  await readPoint();
  const kept = view.schedule(request.scheduleId);
  const job = kept === undefined ? spec.job : withKeptSecrets(spec.job, kept.spec.job);
  const keptKey = lacksKey ? kept?.spec.webhook?.key : undefined;
  const webhookKey = spec.webhook?.key === '' && keptKey === undefined ? newWebhookKey() : undefined;
  const webhook = spec.webhook && { ...spec.webhook, key: keptKey ?? webhookKey ?? spec.webhook.key };
  const command = await commandOf({ ...request, spec: { ...spec, job, webhook } });
  // The new spec contains secrets copied from the existing schedule. `ifRevision` makes the command fail if that
  // schedule has changed since. Otherwise the command could undo someone's concurrent update of a secret.
  return { command: { ifRevision: kept?.revision ?? 0, ...command }, webhookKey };
}

async function commandOf(request: WireSetScheduleRequest): Promise<SetSchedule> {
  if (request.spec?.job?.workflow) await checkStepsInSlices(request.spec.job);
  const query = setScheduleFromWire(request);
  if (query.when !== undefined) timesOfRequest(query.when);
  const timing = query.when?.timing;
  const command = query.command(timing && formatTiming(timing));
  if (command.spec.timeZone !== undefined) checkTimeZone(command.spec.timeZone);
  return command;
}
