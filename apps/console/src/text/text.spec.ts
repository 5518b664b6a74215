import type { Job, JobSpec } from '../api/types.js';
import { filterBody, filterOf } from '../jobs/job-filter.js';
import { readable, splitAt } from '../output/line-text.js';
import { clockChanges } from '../schedules/clock-changes.js';
import { exactly, parseDuration } from './durations.js';
import { containerFacts, filesOf, outcomeOf, taskOf } from './jobs.js';

describe('texts of the console', () => {
  it('a job that was cancelled and has cleaned up is not said to have succeeded', () => {
    const job = { state: 'cancelled', cancelReason: '', attempts: [{ state: 'succeeded' }] };
    expect(outcomeOf(job as unknown as Job)).toBe('');
  });

  it('the wait in which a job was cancelled is not given as the reason', () => {
    const attempt = { state: 'snoozed', message: 'suspended for the select "race"', errorType: '', finishedAtMs: '5' };
    const job = { state: 'cancelled', cancelReason: '', attempts: [attempt] };
    expect(outcomeOf(job as unknown as Job)).toBe('');
  });

  it.each([0, 1, 1_500, 90_000, 86_400_000])('a duration of %d ms reads back as it was written', (ms) => {
    expect(parseDuration(exactly(ms), 'Timeout')).toBe(ms);
  });

  it.each(['5', '-5m', '1 month', '1h30'])('"%s" is no duration', (text) => {
    expect(() => parseDuration(text, 'Timeout')).toThrow('Timeout');
  });

  it('a command is quoted as a shell needs it', () => {
    const spec = { exec: { command: 'echo', args: ['a b', "it's", '', '$HOME'] } };
    expect(taskOf(spec as unknown as JobSpec)).toBe(String.raw`echo 'a b' 'it'\''s' '' '$HOME'`);
  });

  it('a container is described by its image and settings', () => {
    const exec = { command: '', args: ['-v'], image: 'a:1', mounts: [{ source: '/a', target: '/b', readOnly: true }] };
    const spec = { exec } as unknown as JobSpec;
    expect(taskOf(spec)).toBe('image a:1 -v');
    expect(containerFacts(spec)).toEqual({ Image: 'a:1', Mounts: '/a:/b:ro' });
    const steps = [{ job: spec }, { job: spec }, { job: { exec: { image: '' } } }];
    expect(containerFacts({ workflow: { steps } } as unknown as JobSpec)).toEqual({ Image: 'a:1' });
  });

  it('output loses the escapes of terminals, and a search is no pattern', () => {
    expect(readable('10 %\r\x1b[31m99 %\x1b[0m\u202e\r')).toBe('99 %\ufffd');
    expect(splitAt('axb( A.B( c', 'a.b(')).toEqual(['axb( ', 'A.B(', ' c']);
  });

  it('a bulk action gets the filter of the address, and a wrong time does not widen it', () => {
    const filter = filterOf(new URLSearchParams('labels=a=b=c&since=1798189200&until=never'));
    expect(filterBody(filter)).toEqual({
      childJobs: false,
      labels: { a: 'b=c' },
      sinceMs: '1798189200000',
      untilMs: 'NaN',
    });
  });

  it.each([
    ['Europe/London', ['2026-03-29T01:00Z', '2026-10-25T01:00Z']],
    ['America/New_York', ['2026-03-08T07:00Z', '2026-11-01T06:00Z']],
    ['Asia/Kolkata', []],
  ])('the changes of the clock in %s are found', (zone, times) => {
    expect(clockChanges(zone, Date.UTC(2026, 0))).toEqual(
      times.map((time, index) => ({ atMs: Date.parse(time), isForward: index === 0 })),
    );
  });
});

it("names each bundle of a workflow's steps once", () => {
  const shared = { sha256: 'a'.repeat(64), paths: ['extract.py', 'my lib/'] };
  const unnamed = { sha256: 'b'.repeat(64), paths: [] };
  const steps = [{ job: { exec: { files: [shared] } } }, { job: { exec: { files: [shared, unnamed] } } }, { job: {} }];
  expect(filesOf({ workflow: { steps } } as unknown as JobSpec)).toBe(
    "extract.py 'my lib/' (bundle aaaaaaaaaaaa), bundle bbbbbbbbbbbb",
  );
});
