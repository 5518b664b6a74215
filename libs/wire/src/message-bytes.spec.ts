import type { WireJobInput } from './generated/types.js';
import { loadWire } from './load.js';
import { messageBytes } from './message-bytes.js';

const step = (index: number) => ({
  name: `step-${index}`,
  needs: { first: 'succeeded' },
  job: { priority: -5, resources: { cpu: 0.5 }, exec: { command: 'true', args: ['', 'a'], env: { NAME: 'ü' } } },
});

it.each<[string, WireJobInput]>([
  ['numbers', { revision: 300, submittedAtMs: '1800000000000', attempts: [{ fencingToken: 2 ** 50 }] }],
  ['text of three bytes a character', { cancelReason: '語'.repeat(2_000), state: 'JOB_STATE_CANCELLED' }],
  ['bytes', { spec: { handler: { handler: 'noop', payload: Buffer.alloc(100_000) } } }],
  ['many small messages', { spec: { workflow: { steps: Array.from({ length: 200 }, (_, index) => step(index)) } } }],
])('the size of a message with %s is bounded within a quarter', (_, job) => {
  const encodedBytes = loadWire().messages.Job.serialize(job).length;
  expect(messageBytes('Job', job)).toBeGreaterThanOrEqual(encodedBytes);
  expect(messageBytes('Job', job)).toBeLessThanOrEqual(1.25 * encodedBytes);
});
