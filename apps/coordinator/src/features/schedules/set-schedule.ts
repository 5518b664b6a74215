import { hasMasks, setScheduleFromWire, withKeptSecrets } from '@synod/contracts';
import { formatTiming } from '@synod/cron';
import type { Command, CommandReply, JobsView, SetSchedule } from '@synod/jobs';
import type { WireSetScheduleRequest } from '@synod/wire';
import { timesOfRequest } from './schedule-timing.js';
import { readableBy } from '../../api/rpc-context.js';
import { checkStepsInSlices } from '../workflows/index.js';

export interface SetScheduleModules {
  readonly view: JobsView;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * Creates or replaces a schedule. Clients see a schedule's secrets only as masked placeholders. If the request contains
 * such a placeholder, the existing schedule's secret is kept in its place.
 */
export async function setSchedule(
  { view, readPoint, propose }: SetScheduleModules,
  request: WireSetScheduleRequest,
): Promise<CommandReply> {
  const { spec } = request;
  if (!spec?.job || !hasMasks(spec.job)) return propose(await commandOf(view, request));
  await readPoint();
  const kept = view.schedule(request.scheduleId);
  const job = kept === undefined ? spec.job : withKeptSecrets(spec.job, kept.spec.job);
  const command = await commandOf(view, { ...request, spec: { ...spec, job } });
  // The new spec contains secrets copied from the existing schedule. `ifRevision` makes the command fail if that
  // schedule has changed since. Otherwise the command could undo someone's concurrent update of a secret.
  return propose({ ifRevision: kept?.revision ?? 0, ...command });
}

async function commandOf(view: JobsView, request: WireSetScheduleRequest): Promise<SetSchedule> {
  if (request.spec?.job?.workflow) await checkStepsInSlices(request.spec.job);
  const query = setScheduleFromWire(request);
  if (query.when !== undefined) timesOfRequest(query.when);
  return readableBy(view, query.command(query.when && formatTiming(query.when.timing)));
}
