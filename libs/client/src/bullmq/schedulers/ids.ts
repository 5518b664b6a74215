import { ignoring } from '../errors.js';
import { safeName } from '../names.js';
import type { Scope } from '../scope.js';

export function scheduleIdOf({ queue }: Scope, schedulerId: string): string {
  return `${queue}/${safeName(schedulerId)}`;
}

/** Whether this is the id that an upsert returns for a scheduler's next run, which has no job until it is due. */
export async function isNextRun(scope: Scope, id: string): Promise<boolean> {
  const [, schedulerId, runAtMs] = /^repeat:(.+):(\d+)$/s.exec(id) ?? [];
  if (schedulerId === undefined) return false;
  const schedule = await scope.client.schedules.get(scheduleIdOf(scope, schedulerId)).catch(ignoring('notFound'));
  return schedule?.nextNominalMs === Number(runAtMs);
}
