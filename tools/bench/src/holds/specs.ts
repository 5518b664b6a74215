import type { WireJobSpecInput, WireScheduleSpecInput } from '@synod/wire';

export const DAY_MS = 86_400_000;

/** The schedule for whose days the others wait. */
export const DAILY = 'daily';
/** The schedule whose runs each wait for a year of {@link DAILY}. */
export const HOURLY = 'hourly';
/** The set of working days that half of the schedules use. */
export const WORKDAYS = 'office';
export const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri'];
/** The named secret that all ordinary schedules use. */
export const SECRET = 'database';
/** No worker serves this handler, so its jobs stay ready. */
export const UNSERVED = 'unserved';

export function listOf<Item>(length: number, itemAt: (index: number) => Item): Item[] {
  return Array.from({ length }, (_, index) => itemAt(index));
}

export function daysAgo(days: number): string {
  return new Date(Date.now() - days * DAY_MS).toISOString().slice(0, 10);
}

export function handlerJob(handler: string, queue: string, index = 0): WireJobSpecInput {
  return {
    handler: { handler, payload: Buffer.from(JSON.stringify({ order: index, note: 'x'.repeat(50) })) },
    queue,
    labels: { customer: `customer-${index % 1_000}` },
    limitKey: `key-${index % 1_000}`,
  };
}

/** A workflow whose other steps all need the step `first`. */
export function workflowJob(steps: number, first: WireJobSpecInput, handler = UNSERVED): WireJobSpecInput {
  const others = listOf(steps - 1, (index) => ({
    name: `step-${index}`,
    job: { handler: { handler } },
    needs: { first: 'succeeded' },
  }));
  return { queue: 'workflows', workflow: { steps: [{ name: 'first', job: first }, ...others] } };
}

export function scheduleIdAt(index: number): string {
  return `report-${index}`;
}

/** A daily schedule that is not due in the next hours. Every tenth waits for {@link DAILY}. */
export function ordinarySchedule(index: number): WireScheduleSpecInput {
  const hour = (new Date().getUTCHours() + 8 + (index % 11)) % 24;
  const report = { exec: { command: 'report', args: [String(index)], secrets: { PASSWORD: SECRET } } };
  const steps = [
    { name: 'input', job: { wait: { schedule: DAILY, daysBefore: 1 } } },
    { name: 'report', job: report, needs: { input: 'succeeded' } },
  ];
  return {
    cron: `${index % 60} ${hour} * * *`,
    timeZone: 'Europe/Berlin',
    lateMs: 3_600_000,
    workdays: index % 2 === 0 ? WORKDAYS : undefined,
    job: { queue: 'reports', ...(index % 10 === 0 ? { workflow: { steps } } : report) },
  };
}
