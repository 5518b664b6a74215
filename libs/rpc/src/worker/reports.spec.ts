import { ReportOutbox } from './reports.js';

const started = (jobId: string) => ({ jobId, attempt: 1, startedAtMs: 100 });
const ended = (jobId: string, bytes = 0) => ({
  ...started(jobId),
  finishedAtMs: 200,
  end: { outcome: 'ATTEMPT_STATE_SUCCEEDED' as const, stdoutTail: Buffer.alloc(bytes) },
});

describe('the outbox of reports', () => {
  let known: string[];
  let outbox: ReportOutbox;

  beforeEach(() => {
    known = [];
    outbox = new ReportOutbox((key) => known.push(key));
  });

  test('a report is sent once for each session until it is acknowledged', () => {
    outbox.add('a', ended('a'));
    const first = outbox.next();
    expect(first?.reports).toEqual([ended('a')]);
    expect(outbox.next()).toBeUndefined();
    outbox.sessionLost();
    const second = outbox.next();
    expect(second?.reports).toEqual([ended('a')]);
    expect(second?.sequence).toBeGreaterThan(first?.sequence ?? 0);
    outbox.acknowledged(second?.sequence ?? 0);
    expect(known).toEqual(['a']);
    outbox.sessionLost();
    expect(outbox.next()).toBeUndefined();
    expect(outbox.isEmpty).toBe(true);
  });

  test('an acknowledgement of a start does not cover the end that came meanwhile', () => {
    outbox.add('a', started('a'));
    const start = outbox.next();
    outbox.add('a', ended('a'));
    const end = outbox.next();
    outbox.acknowledged(start?.sequence ?? 0);
    expect(known).toEqual([]);
    outbox.acknowledged(end?.sequence ?? 0);
    expect(known).toEqual(['a']);
  });

  test('if start and end were both unacknowledged, a new session gets only the end', () => {
    outbox.add('a', started('a'));
    outbox.next();
    outbox.add('b', started('b'));
    outbox.add('a', ended('a'));
    outbox.next();
    outbox.sessionLost();
    expect(outbox.next()?.reports).toEqual([ended('a'), started('b')]);
  });

  test('an acknowledgement from an earlier session counts for nothing', () => {
    outbox.add('a', ended('a'));
    const lost = outbox.next();
    outbox.sessionLost();
    outbox.acknowledged(lost?.sequence ?? 0);
    expect(known).toEqual([]);
    expect(outbox.next()?.reports).toHaveLength(1);
  });

  test('a dropped report is not resent', () => {
    outbox.add('a', ended('a'));
    outbox.next();
    outbox.add('b', ended('b'));
    for (const key of ['a', 'b']) outbox.drop(key);
    outbox.sessionLost();
    expect(outbox.next()).toBeUndefined();
  });

  test('messages are bounded in reports and bytes, and so is how many are under way', () => {
    for (let job = 0; job < 40_000; job += 1) outbox.add(`job-${job}`, ended(`job-${job}`));
    const batches = [];
    for (let batch = outbox.next(); batch !== undefined; batch = outbox.next()) batches.push(batch);
    expect(batches.map(({ reports }) => reports.length)).toEqual(new Array(16).fill(2_000));
    outbox.acknowledged(batches[0]?.sequence ?? 0);
    expect(known).toHaveLength(2_000);
    outbox = new ReportOutbox(() => undefined);
    for (const job of ['a', 'b', 'c']) outbox.add(job, ended(job, 1024 * 1024 - 200));
    expect(outbox.next()?.reports).toHaveLength(2);
    expect(outbox.next()?.reports).toHaveLength(1);
  });
});
