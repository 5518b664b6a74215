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

/** Returns the advice for a setting that belongs in the job, but is among the options of its submission. */
export function submitOptionHint(name: string): string | undefined {
  const field = [name, `${name}Ms`].find((candidate) => hasField('JobSpec', candidate));
  return field && `set ${field} in the job, as in handler.job(payload, { ${field} })`;
}
