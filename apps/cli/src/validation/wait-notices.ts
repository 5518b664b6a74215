import { SynodClientError } from '@synod/client';
import type { ScheduleDefinition, ScheduleSpec, SynodClient, WorkdaysSpec } from '@synod/client';
import { nearestName } from '@synod/config';
import { awaitedSchedules, definitionOf, placeOfStep, WaitFindings, type JobFile } from '@synod/job-file';

type Schedules = ReadonlyMap<string, ScheduleDefinition>;

/** Returns a notice for each step that waits for a schedule which the files lack, if they have a similar name. */
export function misspeltWaits(files: readonly JobFile[]): string[] {
  const schedules = files.flatMap((file) => file.schedules);
  const names = new Set(schedules.map(({ scheduleId }) => scheduleId));
  const nearestNames = new Map<string, string | undefined>();
  return schedules
    .flatMap(({ spec }) => spec.job.workflow?.steps ?? [])
    .flatMap((step) => {
      const name = step.job.wait?.schedule;
      if (!name || names.has(name)) return [];
      if (!nearestNames.has(name)) nearestNames.set(name, nearestName(name, names));
      const nearest = nearestNames.get(name);
      const place = placeOfStep(step)?.inner(['wait', 'schedule']);
      if (nearest === undefined || place === undefined || place.ignoresNotices()) return [];
      return [`${String(place)} waits for ${name}, but there is no schedule ${name} in these files: write ${nearest}`];
    });
}

/**
 * Returns the notices about waits between the files' schedules and those that only the cluster has. The cluster's waits
 * for the `updated` schedules are looked at too, and those for the schedules that use the `updated` working days.
 */
export async function waitNoticesOfFiles(
  client: SynodClient,
  files: readonly JobFile[],
  updated: { readonly schedules: readonly string[]; readonly workdays: readonly string[] },
): Promise<string[]> {
  const schedules = new Map(files.flatMap((file) => file.schedules).map(({ scheduleId, spec }) => [scheduleId, spec]));
  const workdays = new Map(files.flatMap((file) => file.workdays).map(({ name, spec }) => [name, spec]));
  const users = (await unlessRefused(usersOfWorkdays(client, updated.workdays))) ?? [];
  return waitNotices(client, schedules, workdays, [...new Set([...updated.schedules, ...users])]);
}

/** Returns the notices about the waits for the schedules that use a set of working days, which was just updated. */
export function waitNoticesOfWorkdays(client: SynodClient, name: string): Promise<string[]> {
  return waitNoticesOfFiles(client, [], { schedules: [], workdays: [name] });
}

async function usersOfWorkdays(client: SynodClient, names: readonly string[]): Promise<string[]> {
  const scheduleIds: string[] = [];
  if (names.length === 0) return scheduleIds;
  for await (const { scheduleId, spec } of client.schedules.list()) {
    if (spec.workdays !== undefined && names.includes(spec.workdays)) scheduleIds.push(scheduleId);
  }
  return scheduleIds;
}

/** Returns the notices about the waits of a schedule that was just updated, and about the waits for it. */
export function waitNoticesOfUpdate(client: SynodClient, scheduleId: string, spec: ScheduleSpec): Promise<string[]> {
  return waitNotices(client, new Map([[scheduleId, definitionOf(spec)]]), new Map(), [scheduleId], true);
}

async function waitNotices(
  client: SynodClient,
  given: Schedules,
  givenWorkdays: ReadonlyMap<string, WorkdaysSpec>,
  updatedIds: readonly string[],
  includesWaitsAmongGiven = false,
): Promise<string[]> {
  const schedules = new Map([...(await neighboursOf(client, given, updatedIds)), ...given]);
  const updated = new Set(updatedIds);
  const waits = [...schedules].flatMap(([scheduleId, spec]) =>
    (spec.job.workflow?.steps ?? []).flatMap((step) => {
      const upstreamId = step.job.wait?.schedule;
      if (!upstreamId) return [];
      const isWanted = given.has(scheduleId)
        ? includesWaitsAmongGiven || !given.has(upstreamId)
        : updated.has(upstreamId);
      return isWanted ? [{ scheduleId, spec, step }] : [];
    }),
  );
  if (waits.length === 0) return [];
  const stored = (await unlessRefused(client.workdays.list())) ?? [];
  const workdays = new Map([...stored.map(({ name, spec }) => [name, spec] as const), ...givenWorkdays]);
  const findings = new WaitFindings({ schedules, workdays }, Date.now());
  return waits.flatMap(({ scheduleId, spec, step }) =>
    findings.of(spec, step).flatMap(({ key, text }) => {
      const place = placeOfStep(step)?.inner(key);
      if (place === undefined) return [`step ${step.name} of the schedule ${scheduleId} ${text}`];
      return place.ignoresNotices() ? [] : [`${String(place)} ${text}`];
    }),
  );
}

/** Reads the other schedules that the given ones wait for, and those that wait for the updated ones. */
async function neighboursOf(client: SynodClient, given: Schedules, updatedIds: readonly string[]): Promise<Schedules> {
  const names = new Set([...given.values()].flatMap(awaitedSchedules));
  for (const scheduleId of updatedIds) {
    const dependents = await unlessRefused(client.schedules.dependents(scheduleId));
    for (const name of dependents?.scheduleIds ?? []) names.add(name).add(scheduleId);
  }
  const neighbours = new Map<string, ScheduleDefinition>();
  for (const name of names) {
    const schedule = given.has(name) ? undefined : await unlessRefused(client.schedules.get(name));
    if (schedule !== undefined) neighbours.set(name, definitionOf(schedule.spec));
  }
  return neighbours;
}

/** A notice is not worth an error. The cluster itself refuses a wait for a schedule that is unknown or unreadable. */
async function unlessRefused<Result>(request: Promise<Result>): Promise<Result | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof SynodClientError) return undefined;
    throw error;
  }
}
