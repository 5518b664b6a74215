import { hasMasks, setScheduleFromWire, withKeptSecrets } from '@synod/contracts';
import { formatTiming } from '@synod/cron';
import type { Command, CommandReply, JobsView, SetSchedule } from '@synod/jobs';
import type { WireSetScheduleRequest } from '@synod/wire';
import { timesOfRequest } from './schedule-timing.js';
import { readableBy } from '../../api/rpc-context.js';

export interface SetScheduleModules {
  readonly view: JobsView;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * Creates or replaces a schedule. Where the request's job has a masked placeholder instead of a secret, the secret of
 * the existing schedule is kept.
 */
export async function setSchedule(
  { view, readPoint, propose }: SetScheduleModules,
  request: WireSetScheduleRequest,
): Promise<CommandReply> {
  const { spec } = request;
  if (!spec?.job || !hasMasks(spec.job)) return propose(commandOf(view, request));
  await readPoint();
  const kept = view.schedule(request.scheduleId);
  const job = kept === undefined ? spec.job : withKeptSecrets(spec.job, kept.spec.job);
  // Fail if the schedule has changed since its secrets were read above. Otherwise this could overwrite a secret that
  // someone has just replaced with its old value.
  return propose({ ifRevision: kept?.revision ?? 0, ...commandOf(view, { ...request, spec: { ...spec, job } }) });
}

function commandOf(view: JobsView, request: WireSetScheduleRequest): SetSchedule {
  const query = setScheduleFromWire(request);
  timesOfRequest(query.when);
  return readableBy(view, query.command(formatTiming(query.when.timing)));
}
