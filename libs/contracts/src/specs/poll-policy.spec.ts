import type { WireJobSpecInput } from '@synod/wire';
import { violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';

const exec = { command: 'test' };
const http = { url: 'https://example.com/' };
const read = (spec: WireJobSpecInput) => jobSpecFromWire(wireSpec(spec));

describe('the poll of a job', () => {
  it('has defaults, and its default interval fits a short timeout', () => {
    expect(read({ exec, poll: {} }).poll).toEqual({ everyMs: 60_000, timeoutMs: 86_400_000, notYet: [] });
    expect(read({ exec, poll: { timeoutMs: 5_000 } }).poll?.everyMs).toBe(5_000);
  });

  it('reads back, and needs no feature of an agent', () => {
    const poll = { everyMs: 1_000, timeoutMs: 2_000, notYet: [202, 404] };
    expect(jobSpecToWire(read({ http, poll })).poll).toEqual(poll);
    expect(read({ http, poll }).workerLabels).toEqual({});
  });

  it.each<[string, string, WireJobSpecInput]>([
    ['an interval of 0', 'poll.every_ms', { exec, poll: { everyMs: 0 } }],
    ['a timeout of 0', 'poll.timeout_ms', { exec, poll: { timeoutMs: 0 } }],
    ['an interval beyond the timeout', 'poll.every_ms', { exec, poll: { everyMs: 2, timeoutMs: 1 } }],
    ['a handler', 'poll', { handler: { handler: 'mail' }, poll: {} }],
    ['a whole workflow', 'poll', { workflow: { steps: [{ name: 'a', job: { exec } }] }, poll: {} }],
    [
      'a wait step',
      'workflow.steps[0].job.poll',
      { workflow: { steps: [{ name: 'a', job: { wait: {}, poll: {} } }] } },
    ],
    ['atMostOnce', 'poll', { exec, mode: 'EXECUTION_MODE_AT_MOST_ONCE', poll: {} }],
    ['exit status 0', 'poll.not_yet', { exec, poll: { notYet: [0] } }],
    ['the exit status of a missing command', 'poll.not_yet', { exec, poll: { notYet: [127] } }],
    ['an HTTP status for a command', 'poll.not_yet', { exec, poll: { notYet: [404] } }],
    ['an exit status that is also final', 'poll.not_yet', { exec, retry: { notRetriedExitCodes: [1] }, poll: {} }],
    ['an exit status for a request', 'poll.not_yet', { http, poll: { notYet: [1] } }],
    ['a request that expects 404', 'poll.not_yet', { http: { ...http, expectedStatuses: [{ from: 404 }] }, poll: {} }],
  ])('is refused with %s', (_, field, spec) => {
    expect(violatedFields(() => read(spec))).toEqual([`spec.${field}`]);
  });
});
