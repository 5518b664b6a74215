import { messageShape } from '@synod/wire';

const SECOND_ARGUMENT = 'pass it in the second argument, as in client.submit(spec, { idempotencyKey })';
const RETRY = 'write retry: { maxAttempts }, which counts the first attempt too';

/** Advice for names that users expect in a job, from job files or from other libraries. */
const JOB_HINTS: ReadonlyMap<string, string> = new Map([
  ['idempotencyKey', SECOND_ARGUMENT],
  ['idempotencyKeyLifetimeMs', SECOND_ARGUMENT],
  ['jobId', 'the cluster assigns ids; for an id of your own, write uniqueKey and uniqueForMs'],
  ['timeout', 'write startToCloseTimeoutMs, in milliseconds'],
  ['timeoutMs', 'write startToCloseTimeoutMs'],
  ['startWithin', 'write scheduleToStartTimeoutMs, in milliseconds'],
  ['deduplication', "write uniqueKey and onDuplicate: 'drop'"],
  ['debounce', "write uniqueKey, onDuplicate: 'replace' and delayMs"],
  ['retries', RETRY],
  ['attempts', RETRY],
]);

/** Says what to write instead of `name`, which is not a field of the proto message. */
export function fieldHint(message: string, name: string): string {
  if (hasField(message, `${name}Ms`)) return `write ${name}Ms, in milliseconds`;
  return (message === 'JobSpec' ? JOB_HINTS.get(name) : undefined) ?? 'check its name';
}

function hasField(message: string, name: string): boolean {
  return messageShape(message).fields.some((field) => field.name === name);
}

/** The names that this process has warned about. Only names of job settings are added, so the set is bounded. */
const warned = new Set<string>();

/**
 * Emits a process warning, once per name, if the options of a submission contain a setting that belongs in the job.
 * Such a setting has no effect, but refusing it would break programs that run today.
 */
export function warnOfJobSettings(options: object): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const field = [name, `${name}Ms`].find((candidate) => hasField('JobSpec', candidate));
    if (field === undefined || warned.has(name)) continue;
    warned.add(name);
    process.emitWarning(
      `${name} has no effect in the options of a submission: set ${field} in the job`,
      'SynodWarning',
    );
  }
}
