import type { JobsState } from '../../model/jobs-state.js';
import type { Facts, IncidentRecord, JobNames } from '../../model/records/cluster/notification.js';
import type { JobId } from '../../model/records/jobs/job.js';

/** Removes the texts of deleted jobs from incidents and unsent messages. The alerts themselves stay, and are still sent. */
export function redactAlerts(state: JobsState): void {
  redact(state, (incident) => redactedFacts(state, incident));
}

/** Removes one job's output from incidents and unsent messages. */
export function redactOutputInAlerts(state: JobsState, jobId: JobId): void {
  redact(state, ({ facts }) =>
    facts.job?.jobId === jobId ? { ...facts, job: { ...facts.job, stdoutTail: '', stderrTail: '' } } : undefined,
  );
}

function redact({ incidents, outbox }: JobsState, newFactsOf: (incident: IncidentRecord) => Facts | undefined): void {
  for (const incident of incidents.all()) {
    const facts = newFactsOf(incident);
    if (facts !== undefined) incidents.set({ ...incident, facts });
  }
  for (const message of outbox.all()) {
    const facts = newFactsOf(message.incident);
    if (facts !== undefined) outbox.set({ ...message, incident: { ...message.incident, facts } });
  }
}

/** Returns undefined if the incident is not about a deleted job. */
function redactedFacts({ deletions }: JobsState, { facts, subject }: IncidentRecord): Facts | undefined {
  const { job, wait } = facts;
  if (job !== undefined && deletions.has(job.jobId))
    return { ...facts, job: { ...withoutOwnNames(job), message: '', stdoutTail: '', stderrTail: '' } };
  // The subject of a wait is a step, such as `ID.approve`.
  if (wait !== undefined && deletions.has(subject.id.split('.')[0] ?? ''))
    return { ...facts, wait: { ...withoutOwnNames(wait), prompt: '', outcome: 'deleted' } };
  return undefined;
}

/** A job's name, limit key and description may identify a customer. Its handler's name doesn't. */
function withoutOwnNames<Named extends JobNames>({
  name: _name,
  limitKey: _limitKey,
  description: _description,
  ...others
}: Named) {
  return others;
}
