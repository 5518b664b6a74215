import type { JobSpec, ScheduleSpec } from '@synod/client';
import { UsageError } from '@synod/config';
import {
  definitionOf,
  endedText,
  jobFindings,
  jobKeyFindings,
  scheduleErrors,
  scheduleFindings,
  type JobOrigin,
} from '@synod/job-file';
import type { RulesFlags } from '../schedule-options/schedule-options.js';
import { engineRunNotices } from './engine-run-notices.js';

/**
 * Returns the notices for a job from the command line, which are the findings that it would have in a job file. The
 * flags for keys refuse a placeholder themselves. In a secret it is no error here, because a secret from a variable or a
 * file is data, which may look like anything.
 */
export function jobNotices(job: JobSpec, origin: JobOrigin = { parameterVariables: [] }): string[] {
  const ofOnFailure = job.onFailure ? findingsOf(job.onFailure, { ...origin, isOnFailure: true }) : [];
  return [
    ...engineRunNotices(job),
    ...findingsOf(job, origin).map(({ text }) => `this job ${text}`),
    ...ofOnFailure.map(({ text }) => `--on-failure ${text}`),
  ];
}

function findingsOf(job: JobSpec, origin: JobOrigin) {
  return [...jobKeyFindings(job), ...jobFindings(job, origin)];
}

/**
 * Refuses a schedule from the command line for the errors that it would have in a job file. An error that the stored
 * schedule `before` has too is let through, so that its other settings can be edited.
 * @throws UsageError
 */
export function refuseScheduleErrors(spec: ScheduleSpec, { until }: RulesFlags, before?: ScheduleSpec): void {
  const known = before === undefined ? [] : scheduleErrors(definitionOf(before)).map(({ text }) => text);
  const errors = scheduleErrors(definitionOf(spec), { untilText: until?.text });
  const error = errors.find(({ text }) => !known.includes(text));
  if (error !== undefined) throw new UsageError({ code: 'invalidCombination' }, `this schedule ${error.text}`);
}

/** Returns the notices for a schedule from the command line, and for its job. */
export function scheduleNotices(spec: ScheduleSpec): string[] {
  const rules = definitionOf(spec);
  const nowMs = Date.now();
  const texts = scheduleFindings(rules, { nowMs }).map(({ text }) => text);
  const ended = endedText(rules, nowMs);
  if (ended !== undefined) texts.push(ended);
  // Only job files declare parameters, and their uses are checked there.
  const parameterVariables = rules.params?.length ? undefined : [];
  const origin = { parameterVariables, isScheduled: true, hasWebhook: rules.webhook !== undefined };
  return [...texts.map((text) => `this schedule ${text}`), ...jobNotices(rules.job, origin)];
}
