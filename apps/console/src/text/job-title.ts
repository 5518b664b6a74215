import type { Job } from '../api/types.js';
import { shortened } from './format.js';
import { taskOf } from './jobs.js';

const MAX_NAME_LENGTH = 80;
const MAX_VALUE_LENGTH = 24;
const MAX_LISTED = 3;

/** What users call a job: its step name, its `name` label, its schedule, or else what it runs. */
export function jobName({ jobId, part, scheduleId, spec }: Job): string {
  if (part !== undefined) return /^\d+$/.test(part) ? `task ${part}` : part;
  const steps = spec?.workflow?.steps.map(({ name }) => name) ?? [];
  const task = steps.length > 0 ? `workflow: ${listed(steps)}` : taskOf(spec);
  const name = spec?.labels['name'] || scheduleId || task;
  return shortened(name.replace(/\s+/g, ' ').trim(), MAX_NAME_LENGTH) || jobId;
}

/** What distinguishes one run of a job from another: its date and its first parameters. May be empty. */
export function jobDetails({ date, spec }: Job): string {
  const values = Object.entries(spec?.paramValues ?? {})
    .filter(([, value]) => value !== '' && value !== '[synod:secret]')
    .map(([name, value]) => `${name}=${shortened(value, MAX_VALUE_LENGTH)}`);
  return [date, listed(values)].filter(Boolean).join(' · ');
}

/** A job's name, date and parameters, such as `nightly · 2026-12-20 · region=eu`. */
export function jobTitle(job: Job): string {
  return [jobName(job), jobDetails(job)].filter(Boolean).join(' · ');
}

function listed(items: readonly string[]): string {
  return items.slice(0, MAX_LISTED).join(', ') + (items.length > MAX_LISTED ? ', …' : '');
}
