/**
 * Says for people what a job runs, from its handler and its label `name`, as in `welcome (bullmq:mail)`. The name comes
 * first, because all jobs of a BullMQ queue have the same handler. Returns an empty text if the job has neither.
 */
export function taskName(handler = '', name = ''): string {
  if (name === '' || name === handler) return handler;
  return handler === '' ? name : `${name} (${handler})`;
}
