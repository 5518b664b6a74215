import type { Message } from '../features/notifications/message.js';

/** A notification's message about a failed job that printed these lines. */
export function aMessage(lastLines: readonly string[] = ['disk full'], changes: Partial<Message> = {}): Message {
  return {
    id: 'test-m2',
    incidentKey: 'test-i1',
    type: 'failed',
    status: 'began',
    notification: 'ops',
    title: 'Schedule dump failed',
    details: ['Job: j1', 'Exit status: 3'],
    timeMs: 0,
    sinceMs: 0,
    count: 1,
    link: 'https://synod.test/jobs/j1',
    job: {
      jobId: 'j1',
      state: 'failed',
      queue: 'default',
      exitCode: 3,
      signal: '',
      message: '',
      workerId: 'w1',
      host: 'db1',
      lastLines,
    },
    ...changes,
  };
}
