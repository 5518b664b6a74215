import { featureLabels, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { ActiveAttempt } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import type { WireGetJobLogsResponse, WireGetJobLogsResponseInput } from '@synod/wire';
import { JobChanges } from '../../kernel/state/job-changes.js';
import { anEnd, aWorker, codeOf, settled, TestState } from '../../testing/basics.spec-support.js';
import { JobLogs } from './job-logs.js';
import type { JobLogsRequest } from './job-logs.js';
import type { TailRequest } from './log-tails.js';

type Source = (tail: TailRequest, signal: AbortSignal) => AsyncIterable<WireGetJobLogsResponse>;

function chunk(text: string, position = 0, stream = 'LOG_STREAM_STDOUT'): WireGetJobLogsResponse {
  return { attempt: 1, stream, position: String(position), data: Buffer.from(text), truncated: false } as never;
}

async function* these(...chunks: WireGetJobLogsResponse[]): AsyncGenerator<WireGetJobLogsResponse> {
  yield* chunks;
}

// eslint-disable-next-line require-yield -- a stream that fails before its first chunk
async function* broken(): AsyncGenerator<WireGetJobLogsResponse> {
  throw new Error('broken');
}

/** JobLogs over a real state machine. Tests set `worker` to control the worker's stream. */
class TestLogs {
  readonly clock = new VirtualClock();
  readonly state = new TestState();
  readonly changes = new JobChanges(this.clock);
  readonly tails: TailRequest[] = [];
  readonly relays: string[] = [];
  connected = true;
  hasWhole = false;
  /** Returns the locally archived chunks from the given offset, and whether they complete the log. */
  archived: (stdout: number) => [chunks: WireGetJobLogsResponse[], complete: boolean] = () => [[], false];
  worker: Source = () => these();
  relayed: Source = () => these();
  readonly logs = new JobLogs({
    coordinatorId: 'c1',
    others: () => ['c2', 'c3'],
    archive: {
      hasWhole: () => this.hasWhole,
      read: (_id, { stdout }) => {
        const [chunks, complete] = this.archived(stdout);
        return (async function* () {
          yield* chunks;
          return complete;
        })();
      },
    },
    tails: {
      read: (_session, tail, signal) => {
        this.tails.push(tail);
        return this.worker(tail, signal) as AsyncGenerator<WireGetJobLogsResponse>;
      },
    },
    findJob: (jobId) => Promise.resolve(this.state.machine.job(jobId)),
    session: () => (this.connected ? { tail: () => () => undefined } : undefined),
    coordinatorOf: (workerId) => this.state.machine.worker(workerId)?.coordinatorId,
    relay: (coordinatorId, tail, signal) => {
      this.relays.push(coordinatorId);
      return this.relayed(tail, signal);
    },
    jobChanged: (jobId, signal, orAfterMs) => this.changes.next(jobId, signal, orAfterMs),
  });
  readonly jobId: string;

  constructor(options: { readonly assigned: boolean } = { assigned: true }) {
    this.apply(this.state.apply({ type: 'openAgentSession', worker: aWorker('w1'), held: [] }));
    this.jobId = this.state.submit(1)[0] ?? '';
    if (options.assigned) this.apply(this.state.assign(this.jobId, 'w1'));
  }

  apply(entry: ReturnType<TestState['apply']>): void {
    this.changes.applied(entry);
  }

  read(request: Partial<JobLogsRequest> = {}): TestRead {
    const all = { jobId: this.jobId, attempt: undefined, follow: true, stdoutPosition: 0, stderrPosition: 0 };
    const how = { whole: false, lossless: false, relayed: false };
    return new TestRead((signal) => this.logs.read({ ...all, ...how, ...request }, signal));
  }
}

class TestRead {
  readonly texts: string[] = [];
  readonly abort = new AbortController();
  outcome = 'reading';

  constructor(open: (signal: AbortSignal) => AsyncGenerator<WireGetJobLogsResponseInput>) {
    const run = async (): Promise<void> => {
      for await (const { data } of open(this.abort.signal)) this.texts.push(Buffer.from(data as Buffer).toString());
    };
    run().then(
      () => (this.outcome = 'ended'),
      (error: unknown) => (this.outcome = codeOf(error)),
    );
  }
}

describe('job logs', () => {
  it('an unknown job has no log', async () => {
    const read = new TestLogs().read({ jobId: 'nowhere' });
    await settled();
    expect(read.outcome).toBe('jobUnknown');
  });

  it.each([undefined, 1])(
    'follows the first run of a prefetched job that is given back (attempt %s)',
    async (attempt) => {
      const test = new TestLogs({ assigned: false });
      const { state, jobId } = test;
      state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
      state.apply({
        type: 'openAgentSession',
        worker: aWorker('w2', { capacity: 1, labels: featureLabels(['recalls']) }),
        held: [],
      });
      state.assign(state.submit(1)[0] ?? '', 'w2');
      state.apply({ type: 'assignJobs', assignments: [{ ...state.assignment(jobId, 'w2'), prefetch: true }] });
      const { fencingToken } = state.machine.activeAttempt(jobId) as ActiveAttempt;
      const read = test.read({ attempt });
      await settled();

      const end = anEnd({ outcome: 'lost', errorType: 'notStarted' });
      const reports = [{ jobId, attempt: 1, fencingToken, startedAtMs: undefined, finishedAtMs: undefined, end }];
      test.apply(state.apply({ type: 'reportAttempts', workerId: 'w2', incarnation: 1, reports }));
      await settled();
      test.worker = () => these(chunk('first run'));
      test.apply(state.assign(jobId, 'w1'));
      await settled();
      expect(read.texts).toEqual(['first run']);
      read.abort.abort();
    },
  );

  it('without follow, returns the output so far and does not wait', async () => {
    const test = new TestLogs();
    test.worker = () => these(chunk('a'), chunk('b', 1));
    const read = test.read({ follow: false, lossless: true });
    await settled();
    expect([read.texts, read.outcome]).toEqual([['a', 'b'], 'ended']);
    expect(test.tails).toMatchObject([{ follow: false, lossless: true }]);
    const early = new TestLogs({ assigned: false }).read({ follow: false });
    await settled();
    expect([early.texts, early.outcome]).toEqual([[], 'ended']);
  });

  it('following waits for the first attempt, and ends when the job has ended', async () => {
    const test = new TestLogs({ assigned: false });
    test.worker = () => these(chunk('a'));
    const read = test.read();
    await settled();
    expect(test.tails).toEqual([]);
    test.apply(test.state.assign(test.jobId, 'w1'));
    await settled();
    expect([read.texts, read.outcome]).toEqual([['a'], 'reading']);
    test.apply(test.state.finish(test.jobId, 'w1'));
    await settled();
    expect(read.outcome).toBe('ended');
  });

  it('a stream that breaks resumes where it broke, for both stdout and stderr', async () => {
    const test = new TestLogs();
    let opened = 0;
    test.worker = async function* () {
      opened += 1;
      if (opened === 1) {
        yield chunk('abc');
        yield chunk('xy', 0, 'LOG_STREAM_STDERR');
        throw new Error('broken');
      }
      yield chunk('d', 3);
    };
    const read = test.read();
    await settled();
    test.clock.advance(500);
    await settled();
    expect(read.texts).toEqual(['abc', 'xy', 'd']);
    expect(test.tails[1]).toMatchObject({ stdoutPosition: 3, stderrPosition: 2 });
    read.abort.abort();
    await settled();
  });

  it('a stream that ends although its attempt runs on is resumed', async () => {
    const test = new TestLogs();
    test.worker = ({ stdoutPosition }) => these(stdoutPosition === 0 ? chunk('before') : chunk('after', 6));
    const read = test.read();
    await settled();
    test.clock.advance(500);
    await settled();
    test.apply(test.state.finish(test.jobId, 'w1'));
    await settled();
    expect([read.texts, read.outcome]).toEqual([['before', 'after'], 'ended']);
  });

  it('the next attempt follows the lost one, from its beginning', async () => {
    const test = new TestLogs();
    test.worker = ({ attempt }) => these(chunk(`attempt ${String(attempt)}`));
    const read = test.read();
    await settled();
    test.apply(test.state.apply({ type: 'loseAttempts', attempts: [test.state.refOf(test.jobId)], reason: '' }));
    await settled();
    test.apply(test.state.assign(test.jobId, 'w1'));
    await settled();
    test.apply(test.state.finish(test.jobId, 'w1'));
    await settled();
    expect([read.texts, read.outcome]).toEqual([['attempt 1', 'attempt 2'], 'ended']);
    expect(test.tails.map(({ stdoutPosition }) => stdoutPosition)).toEqual([0, 0]);
  });

  it('a request for one attempt ends with that attempt', async () => {
    const test = new TestLogs();
    test.worker = () => these(chunk('a'));
    const read = test.read({ attempt: 1 });
    await settled();
    expect(read.outcome).toBe('ended');
  });

  it('if the worker is gone, the rest comes from the tail in the job record', async () => {
    const test = new TestLogs();
    const tails = {
      stdoutTail: Buffer.from('out').toString('base64'),
      stderrTail: Buffer.from('err').toString('base64'),
    };
    test.apply(test.state.finish(test.jobId, 'w1', tails));
    test.worker = broken;
    const all = test.read();
    const rest = test.read({ stdoutPosition: 2 });
    await settled();
    expect([all.texts, all.outcome, rest.texts]).toEqual([['out', 'err'], 'ended', ['t', 'err']]);
  });

  it('if the worker is gone and output is missing, a reader that wants all of it gets an error', async () => {
    const test = new TestLogs();
    const stdoutTail = Buffer.alloc(4_096, 'x').toString('base64');
    test.apply(test.state.finish(test.jobId, 'w1', { stdoutTail }));
    test.worker = broken;
    const reads = [true, false].map((whole) => test.read({ whole, stdoutPosition: 5_000 }));
    const fromStart = test.read({ whole: true });
    await settled();
    expect(reads.map(({ outcome }) => outcome)).toEqual(['LOG_INCOMPLETE', 'ended']);
    // The start of the output is gone, but reading from position 0 must not fail. The reader gets the part that was
    // saved, marked as truncated.
    expect(fromStart.outcome).toBe('ended');
  });

  describe('archived logs of a worker that is gone', () => {
    const stdoutTail = Buffer.from('tail').toString('base64');
    const gone = (end: object = { stdoutTail }) => {
      const test = new TestLogs();
      test.apply(test.state.finish(test.jobId, 'w1', end));
      test.worker = broken;
      test.relayed = broken;
      return test;
    };

    it('a local copy is read from the requested position, and no other member is asked', async () => {
      const test = gone();
      test.archived = (stdout) => [[chunk('whole log'.slice(stdout), stdout)], true];
      const read = test.read({ stdoutPosition: 6 });
      await settled();
      expect([read.texts, read.outcome, test.relays]).toEqual([['log'], 'ended', []]);
    });

    it('a partial local copy is continued by the first member that has the rest', async () => {
      const test = gone();
      test.archived = (stdout) => [stdout === 0 ? [chunk('begun ')] : [], false];
      test.relayed = ({ stdoutPosition }) =>
        test.relays.at(-1) === 'c3' ? these(chunk('done', stdoutPosition)) : broken();
      const read = test.read();
      await settled();
      expect([read.texts, read.outcome, test.relays]).toEqual([['begun ', 'done'], 'ended', ['c2', 'c3']]);
    });

    it('without any copy, the tail in the job record is returned', async () => {
      const test = gone();
      const read = test.read();
      await settled();
      expect([read.texts, read.outcome, test.relays]).toEqual([['tail'], 'ended', ['c2', 'c3']]);
    });

    it('a lost attempt has no tail, but its archived output is returned', async () => {
      const test = gone({ outcome: 'lost' });
      test.archived = () => [[chunk('until the host died')], false];
      const read = test.read({ attempt: 1 });
      await settled();
      expect([read.texts, read.outcome]).toEqual([['until the host died'], 'ended']);
    });

    it('a running attempt whose worker does not answer gives what was copied so far', async () => {
      const test = new TestLogs();
      test.worker = broken;
      test.archived = () => [[chunk('so far')], false];
      const reads = [false, true].map((whole) => test.read({ follow: false, whole }));
      await settled();
      expect(reads.map(({ texts, outcome }) => [texts, outcome])).toEqual([
        [['so far'], 'ended'],
        [['so far'], 'Error'],
      ]);
    });

    it('a connected worker that has removed the files counts as gone', async () => {
      const test = gone();
      test.worker = () => these();
      test.archived = () => [[chunk('whole')], true];
      const read = test.read();
      await settled();
      expect([read.texts, read.outcome]).toEqual([['whole'], 'ended']);
    });

    it('a whole copy is read without asking the worker, which may have only the end', async () => {
      const test = gone();
      test.hasWhole = true;
      test.archived = () => [[chunk('whole')], true];
      const read = test.read();
      await settled();
      expect([read.texts, read.outcome, test.tails]).toEqual([['whole'], 'ended', []]);
    });

    it('a read from the middle gets the copy if the worker has dropped the output', async () => {
      const test = gone();
      test.worker = () => these();
      test.archived = (stdout) => [[chunk('whole log'.slice(stdout), stdout)], true];
      const read = test.read({ stdoutPosition: 6 });
      await settled();
      expect([read.texts, read.outcome]).toEqual([['log'], 'ended']);
    });

    it('a relayed read does not pass off a partial copy as the log that the worker has removed', async () => {
      const test = gone();
      test.worker = () => these();
      test.archived = (stdout) => [stdout === 0 ? [chunk('part')] : [], false];
      const read = test.read({ relayed: true });
      await settled();
      expect([read.texts, read.outcome]).toEqual([['part'], 'LOG_INCOMPLETE']);
    });

    it('a relayed read returns the local copy, asks no other member, and fails if the copy is incomplete', async () => {
      const test = gone();
      test.archived = () => [[chunk('part')], false];
      const part = test.read({ relayed: true });
      await settled();
      expect([part.texts, part.outcome, test.relays]).toEqual([['part'], 'Error', []]);
      test.archived = () => [[chunk('whole')], true];
      const whole = test.read({ relayed: true });
      await settled();
      expect([whole.texts, whole.outcome, test.relays]).toEqual([['whole'], 'ended', []]);
    });
  });

  it('a read is relayed to the coordinator of the worker, but never relayed twice', async () => {
    const test = new TestLogs();
    test.connected = false;
    test.apply(test.state.applyFrom('c2', { type: 'openAgentSession', worker: aWorker('w1'), held: [] }));
    test.relayed = () => these(chunk('from afar'));
    const read = test.read({ follow: false });
    const relayed = test.read({ follow: false, relayed: true });
    await settled();
    expect([read.texts, test.relays]).toEqual([['from afar'], ['c2']]);
    expect(relayed.outcome).toBe('WORKER_UNREACHABLE');
  });

  it('a reader that leaves ends the wait for a silent job, and leaves nothing behind', async () => {
    const test = new TestLogs();
    test.worker = broken;
    const read = test.read();
    await settled();
    expect(test.changes.count).toBe(1);
    read.abort.abort();
    await settled();
    expect([read.outcome, test.changes.count]).toEqual(['ended', 0]);
  });

  it('a reader that asks for an attempt no longer kept goes on with the oldest that is', async () => {
    const test = new TestLogs();
    test.worker = broken;
    const read = test.read();
    await settled();
    for (let attempt = 1; attempt <= 20; attempt += 1) {
      test.state.apply({ type: 'loseAttempts', attempts: [test.state.refOf(test.jobId)], reason: '' });
      if (test.state.machine.job(test.jobId)?.state === 'ready') test.state.assign(test.jobId, 'w1');
    }
    test.worker = ({ attempt }) => these(chunk(String(attempt)));
    test.clock.advance(500);
    await settled();
    const oldest = test.state.machine.job(test.jobId)?.attempts[0]?.attempt ?? 0;
    expect(read.texts[0]).toBe(String(Math.max(1, oldest)));
    read.abort.abort();
    await settled();
  });
});
