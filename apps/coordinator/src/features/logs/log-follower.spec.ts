import type { AttemptRecord, JobRecord, JobState } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import type { WireGetJobLogsResponseInput } from '@synod/wire';
import type { JobLogsRequest } from './job-logs.js';
import { advance, anEnd, aSpec, codeOf, settled } from '../../testing/basics.spec-support.js';
import { logIncomplete } from './recorded-output.js';
import { LogFollower, cursorFromId, cursorToId } from './log-follower.js';
import type { LogCursor } from './log-follower.js';

type Chunk = WireGetJobLogsResponseInput;

const chunk = (text: string, position = 0, changes: Partial<Chunk> = {}): Chunk => ({
  attempt: 1,
  stream: 'LOG_STREAM_STDOUT',
  position: String(position),
  data: Buffer.from(text),
  truncated: false,
  ...changes,
});

const tail = (text: string): string => Buffer.from(text).toString('base64');

/** A job whose record and output the test controls. */
class TestLog {
  readonly clock = new VirtualClock();
  readonly requests: JobLogsRequest[] = [];
  state: JobState = 'running';
  attempts: AttemptRecord[] = [];
  /**
   * What the fake log returns: one list of chunks for each successive read. The last list is repeated for all later
   * reads.
   */
  readings: Chunk[][] = [[]];
  /** Whether a read should fail after its last chunk, as it does when the worker is unreachable. */
  isIncomplete = (): boolean => false;
  private readonly abort = new AbortController();

  attempt(number: number, changes: Partial<AttemptRecord> = {}): void {
    const record = {
      attempt: number,
      workerId: 'w1',
      workerIncarnation: 1,
      fencingToken: number,
      state: 'running',
      assignedAtMs: 1,
      startedAtMs: 2,
      finishedAtMs: undefined,
      end: undefined,
      ...changes,
    } as unknown as AttemptRecord;
    this.attempts = [...this.attempts.filter((it) => it.attempt !== number), record];
  }

  ended(number: number, stdout: string, changes: Partial<AttemptRecord> = {}): void {
    this.attempt(number, { state: 'succeeded', finishedAtMs: 3, end: anEnd({ stdoutTail: tail(stdout) }), ...changes });
  }

  follower(from: Partial<LogCursor> = {}, only?: number): LogFollower {
    const wanted = { attempt: only, lossless: false };
    return new LogFollower('j1', { attempt: 0, stdout: 0, stderr: 0, ...from }, wanted, {
      timers: this.clock,
      findJob: () =>
        Promise.resolve({
          jobId: 'j1',
          spec: aSpec(),
          state: this.state,
          attempts: this.attempts,
        } as unknown as JobRecord),
      jobLogs: {
        read: (request) => {
          this.requests.push(request);
          const reading = this.readings.length > 1 ? this.readings.shift() : this.readings[0];
          const { isIncomplete } = this;
          return (async function* () {
            yield* reading ?? [];
            if (isIncomplete()) throw logIncomplete('j1');
          })();
        },
      },
    });
  }

  /** Runs the follower, and returns each chunk's text with its cursor, and then how the stream ended. */
  async follow(follower: LogFollower, durationMs = 12_000): Promise<string[]> {
    const received: string[] = [];
    const over = (async () => {
      try {
        for await (const { chunk: given, cursor } of follower.follow(this.abort.signal)) {
          received.push(`${String(given.data)} ${cursorToId(cursor)}${given.truncated === true ? ' truncated' : ''}`);
        }
        received.push('over');
      } catch (error) {
        received.push(codeOf(error));
      }
    })();
    await advance(this.clock, durationMs, 100);
    this.abort.abort();
    await settled();
    await over;
    return received;
  }
}

describe('a log follower', () => {
  let log: TestLog;
  beforeEach(() => {
    log = new TestLog();
  });

  it('gets each byte once despite repeated chunks, across attempts, until the job ends', async () => {
    log.ended(1, 'one', { state: 'failed' });
    log.ended(2, 'two');
    log.state = 'succeeded';
    log.readings = [[chunk('on'), chunk('one'), chunk('e', 2)], [chunk('two', 0, { attempt: 2 })]];
    expect(await log.follow(log.follower({ attempt: 1 }))).toEqual(['on 1-2-0', 'e 1-3-0', 'two 2-3-0', 'over']);
    expect(log.requests.map(({ attempt }) => attempt)).toEqual([1, 2]);
  });

  it('resumes both streams from the cursor of an earlier read', async () => {
    log.ended(1, 'output');
    log.state = 'succeeded';
    log.readings = [[chunk('output'), chunk('errors', 0, { stream: 'LOG_STREAM_STDERR' })]];
    expect(await log.follow(log.follower({ attempt: 1, stdout: 4, stderr: 2 }))).toEqual([
      'ut 1-6-2',
      'rors 1-6-6',
      'over',
    ]);
    expect(log.requests[0]).toMatchObject({ stdoutPosition: 4, stderrPosition: 2, follow: true });
  });

  it('retries until the end of the output is available', async () => {
    log.ended(1, 'all of it');
    log.state = 'succeeded';
    log.readings = [[chunk('all')], [], [chunk(' of it', 3)]];
    log.isIncomplete = () => log.requests.length < 3;
    expect(await log.follow(log.follower())).toEqual(['all 1-3-0', ' of it 1-9-0', 'over']);
  });

  it('fails if the end stays unavailable, even if the recorded tail matches what was read', async () => {
    log.ended(1, 'x'.repeat(4_096));
    log.state = 'succeeded';
    log.readings = [[chunk('x'.repeat(5_000))]];
    log.isIncomplete = () => true;
    expect((await log.follow(log.follower())).slice(1)).toEqual(['LOG_INCOMPLETE']);
    expect(log.requests.length).toBeGreaterThan(10);
  });

  it('waits for the next attempt of a job without polling its worker', async () => {
    log.ended(1, 'one', { state: 'failed' });
    log.state = 'waiting';
    log.readings = [[chunk('one')], [chunk('two', 0, { attempt: 2 })]];
    log.clock.after(5_000, () => {
      log.ended(2, 'two');
      log.state = 'succeeded';
    });
    expect(await log.follow(log.follower())).toEqual(['one 1-3-0', 'two 2-3-0', 'over']);
    expect(log.requests).toHaveLength(2);
  });

  it('stops after a requested attempt, and skips an attempt that the record no longer has', async () => {
    log.ended(7, 'seven', { state: 'failed' });
    log.state = 'waiting';
    log.readings = [[chunk('seven', 0, { attempt: 7 })]];
    expect(await log.follow(log.follower({ attempt: 7 }, 7))).toEqual(['seven 7-5-0', 'over']);
    log = new TestLog();
    log.ended(7, 'seven');
    log.state = 'succeeded';
    log.readings = [[chunk('seven', 0, { attempt: 7 })]];
    expect(await log.follow(log.follower({ attempt: 2, stdout: 90 }))).toEqual(['seven 7-5-0', 'over']);
  });

  it('reports a gap', async () => {
    log.attempt(1, { state: 'lost', finishedAtMs: 3 });
    log.state = 'failed';
    log.readings = [[chunk('end', 100, { truncated: true })]];
    expect(await log.follow(log.follower())).toEqual(['end 1-103-0 truncated', 'over']);
  });
});

describe('cursors as event ids', () => {
  it('are read as they were written', () => {
    const cursor = { attempt: 3, stdout: 1_000_000, stderr: 7 };
    expect(cursorFromId(cursorToId(cursor))).toEqual(cursor);
  });

  it.each(['', '1', '1-2', '0-0-0', '1-2-3-4', '1--2-3', 'a-b-c', '1-9007199254740993-0', ' 1-2-3'])(
    'reject %j',
    (id) => {
      expect(cursorFromId(id)).toBeUndefined();
    },
  );
});
