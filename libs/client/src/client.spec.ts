import type { Clock, Timers } from '@synod/base';
import { rpcError } from '@synod/rpc';
import { HANG_LIMIT_MS, STEPPED_TIME, VirtualClock } from '@synod/testkit';
import type { UnavailableNotice } from './connection/calls.js';
import { SynodClient } from './client.js';
import { SynodClientError } from './errors.js';
import { FakeCoordinator, Signal, wireJob, type FakeBehaviour, type Writer } from './fake-coordinator.spec-support.js';
import type { LogChunk } from './generated/api-types.js';
import type { JobSpec } from './types.js';

jest.useFakeTimers(STEPPED_TIME);

const SPEC: JobSpec = { exec: { command: 'true' } };

const fakes: FakeCoordinator[] = [];
const clients: SynodClient[] = [];

async function coordinators(count: number, behaviour: FakeBehaviour): Promise<FakeCoordinator[]> {
  const started = await Promise.all(
    Array.from({ length: count }, (_, i) => new FakeCoordinator(`c${i + 1}`, behaviour).start()),
  );
  fakes.push(...started);
  return started;
}

function clientOf(addresses: readonly string[], onUnavailable?: (notice: UnavailableNotice) => void): SynodClient {
  const client = new SynodClient({ addresses, deadlineMs: HANG_LIMIT_MS, ...(onUnavailable ? { onUnavailable } : {}) });
  clients.push(client);
  return client;
}

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await Promise.all(fakes.splice(0).map((fake) => fake.kill()));
});

/** Returns an address on which no server listens. */
async function deadAddress(): Promise<string> {
  const fake = await new FakeCoordinator('dead', {}).start();
  await fake.kill();
  return fake.address;
}

/** A clock that moves only when the client pauses. Every pause ends at once and counts as `pauseMs`. */
function clockWithPausesOf(pauseMs: number): Clock & Timers {
  const clock = new VirtualClock();
  return {
    monotonicMs: () => clock.monotonicMs(),
    wallMs: () => clock.wallMs(),
    every: (intervalMs, callback) => clock.every(intervalMs, callback),
    after: (_delayMs, callback) => {
      clock.advance(pauseMs);
      queueMicrotask(callback);
      return () => undefined;
    },
  };
}

function codeOf(error: unknown): string {
  return error instanceof SynodClientError ? error.code : `not a SynodClientError: ${String(error)}`;
}

describe('submit', () => {
  it('finds the live coordinator among dead addresses', async () => {
    const [fake] = await coordinators(1, { submitJob: () => ({ jobId: 'j1' }) });
    const client = clientOf([await deadAddress(), await deadAddress(), fake!.address]);
    await expect(client.submit(SPEC)).resolves.toEqual({ jobId: 'j1', replayed: false });
  });

  it('repeats a lost answer under the same idempotency key', async () => {
    const keys: string[] = [];
    const started = await coordinators(2, {
      submitJob({ idempotencyKey }) {
        keys.push(idempotencyKey);
        if (keys.length === 1) throw rpcError('UNAVAILABLE', 'OUTCOME_UNKNOWN', 'the outcome is unknown');
        return { jobId: 'j1', replayed: true };
      },
    });
    const client = clientOf(started.map((fake) => fake.address));
    await expect(client.submit(SPEC)).resolves.toEqual({ jobId: 'j1', replayed: true });
    expect(keys).toHaveLength(2);
    expect(keys[0]).not.toBe('');
    expect(new Set(keys).size).toBe(1);
  });

  it.each([
    ['OUTCOME_UNKNOWN', true],
    ['NO_LEADER', false],
    ['DISK_FULL', false],
    ['CATCHING_UP', false],
    ['RECALL_UNANSWERED', false],
  ] as const)(
    'given up after %s, its error has the key only where the job may have been taken: %s',
    async (reason, mayRun) => {
      const keys: string[] = [];
      const [fake] = await coordinators(1, {
        submitJob({ idempotencyKey }) {
          keys.push(idempotencyKey);
          throw rpcError('UNAVAILABLE', reason, 'no quorum');
        },
      });
      // Use a fake clock, so that the deadline expires between two tries and not during one. If it interrupted a try, the
      // client couldn't know whether the job was accepted.
      const time = clockWithPausesOf(HANG_LIMIT_MS / 4);
      const client = new SynodClient(
        { addresses: [await deadAddress(), fake!.address], deadlineMs: HANG_LIMIT_MS },
        { time },
      );
      clients.push(client);
      const error: unknown = await client.submit(SPEC).catch((caught: unknown) => caught);
      expect(codeOf(error)).toBe('unavailable');
      expect((error as SynodClientError).facts).toMatchObject({ reason, idempotencyKey: mayRun ? keys[0] : undefined });
      expect((error as SynodClientError).message.includes(`${keys[0]}`)).toBe(mayRun);
    },
  );

  it('gives what the coordinator found wrong, field by field, without a second try', async () => {
    let calls = 0;
    const [fake] = await coordinators(1, {
      submitJob() {
        calls += 1;
        throw rpcError('INVALID_ARGUMENT', 'INVALID_REQUEST', 'bad', {
          violations: [{ field: 'exec.command', description: 'empty' }],
        });
      },
    });
    const error: unknown = await clientOf([fake!.address])
      .submit(SPEC)
      .catch((caught: unknown) => caught);
    expect(codeOf(error)).toBe('invalidArgument');
    expect((error as SynodClientError).facts.violations).toEqual([{ field: 'exec.command', description: 'empty' }]);
    expect(calls).toBe(1);
  });

  it('waits as long as an overloaded cluster asks for', async () => {
    let calls = 0;
    const [fake] = await coordinators(1, {
      submitJob() {
        calls += 1;
        if (calls === 1) throw rpcError('RESOURCE_EXHAUSTED', 'OVERLOADED', 'later', { retryAfterMs: 20 });
        return { jobId: 'j1' };
      },
    });
    await expect(clientOf([fake!.address]).submit(SPEC)).resolves.toMatchObject({ jobId: 'j1' });
  });

  it('names the addresses when none answers within connectDeadlineMs', async () => {
    const addresses = [await deadAddress(), await deadAddress()];
    const notices: string[] = [];
    const client = new SynodClient({
      addresses,
      connectDeadlineMs: 100,
      onUnavailable: (notice) => notices.push(notice.address),
    });
    clients.push(client);
    const error: unknown = await client.submit(SPEC).catch((caught: unknown) => caught);
    expect(codeOf(error)).toBe('unavailable');
    expect((error as SynodClientError).facts.addresses).toEqual(addresses);
    expect(new Set(notices)).toEqual(new Set(addresses));
  });

  it('refuses a spec with no task and one with a fraction before anything is sent', async () => {
    const client = clientOf(['127.0.0.1:1']);
    await expect(client.submit({} as JobSpec).catch(codeOf)).resolves.toBe('invalidArgument');
    await expect(client.submit({ ...SPEC, lostAfterMs: 0.5 }).catch(codeOf)).resolves.toBe('invalidArgument');
  });
});

describe('reads', () => {
  it('an unknown job is notFound', async () => {
    const [fake] = await coordinators(1, {
      getJob() {
        throw rpcError('NOT_FOUND', 'JOB_UNKNOWN', 'there is no such job');
      },
    });
    await expect(clientOf([fake!.address]).get('j9').catch(codeOf)).resolves.toBe('notFound');
  });

  it('a job reports the error type of its attempt', async () => {
    const attempts = [{ attempt: 1, state: 'ATTEMPT_STATE_FAILED', errorType: 'CardDeclined' }] as const;
    const [fake] = await coordinators(1, { getJob: () => ({ ...wireJob('j1'), attempts }) });
    const job = await clientOf([fake!.address]).get('j1');
    expect(job.attempts).toMatchObject([{ state: 'failed', errorType: 'CardDeclined' }]);
  });

  it('list goes through all pages and stops when its reader does', async () => {
    const asked: string[] = [];
    const [fake] = await coordinators(1, {
      listJobs(pageToken) {
        asked.push(pageToken);
        const page = pageToken === '' ? 1 : Number(pageToken) + 1;
        return { jobs: [wireJob(`j${page}a`), wireJob(`j${page}b`)], nextPageToken: page < 9 ? String(page) : '' };
      },
    });
    const seen: string[] = [];
    for await (const job of clientOf([fake!.address]).list()) {
      seen.push(job.jobId);
      if (seen.length === 3) break;
    }
    expect(seen).toEqual(['j1a', 'j1b', 'j2a']);
    expect(asked).toEqual(['', '1']);
  });

  it('states, times and tokens come as plain values', async () => {
    const attempt = {
      attempt: 1,
      fencingToken: '281474976710657',
      workerId: 'w1',
      state: 'ATTEMPT_STATE_TIMED_OUT',
      assignedAtMs: '1700000000000',
      exitCode: 7,
    } as const;
    const [fake] = await coordinators(1, {
      getJob: (jobId) => wireJob(jobId, 'JOB_STATE_FAILED', { attempts: [attempt] }),
    });
    const job = await clientOf([fake!.address]).get('j1');
    expect(job).toMatchObject({ state: 'failed', finishedAtMs: undefined });
    expect(job.attempts[0]).toMatchObject({
      fencingToken: '281474976710657',
      state: 'timedOut',
      assignedAtMs: 1_700_000_000_000,
      exitCode: 7,
      startedAtMs: undefined,
    });
  });
});

describe('wait', () => {
  it('resumes at its cursor when the coordinator is killed, and resolves with the final job', async () => {
    const cursors: string[] = [];
    const watched = new Signal<FakeCoordinator>();
    let state: 'JOB_STATE_RUNNING' | 'JOB_STATE_SUCCEEDED' = 'JOB_STATE_RUNNING';
    const started = await coordinators(2, {
      getJob(jobId, from) {
        if (cursors.length > 0) watched.resolve(from);
        return wireJob(jobId, state);
      },
      watch(request, stream) {
        cursors.push(request.cursor);
        stream.write({ events: [], cursor: `cursor-${cursors.length}` });
        if (cursors.length === 1) return;
        state = 'JOB_STATE_SUCCEEDED';
        stream.write({ events: [{ type: 'jobFinished', jobId: 'j1', cursor: 'cursor-9' }], cursor: 'cursor-9' });
      },
    });
    const waiting = clientOf(started.map((fake) => fake.address)).wait('j1');
    await (await watched.happened).kill();
    await expect(waiting).resolves.toMatchObject({ jobId: 'j1', state: 'succeeded' });
    expect(cursors).toEqual(['', 'cursor-1']);
  });

  it('restarts when its cursor is no longer retained', async () => {
    const cursors: string[] = [];
    const [fake] = await coordinators(1, {
      getJob: (jobId) => wireJob(jobId, cursors.length < 3 ? 'JOB_STATE_RUNNING' : 'JOB_STATE_CANCELLED'),
      watch(request, stream) {
        cursors.push(request.cursor);
        if (request.cursor !== '') throw rpcError('OUT_OF_RANGE', 'CURSOR_OUTDATED', 'too old');
        stream.write({ events: [], cursor: 'old' });
        if (cursors.length === 1) stream.end();
      },
    });
    await expect(clientOf([fake!.address]).wait('j1')).resolves.toMatchObject({ state: 'cancelled' });
    expect(cursors).toEqual(['', 'old', '']);
  });

  it('tries the other coordinators before it treats a cursor as outdated', async () => {
    const asked: string[] = [];
    let keepsAll: string | undefined;
    const event = { cursor: 'next', timeMs: '1', type: 'jobFinished', jobId: 'j1' };
    const started = await coordinators(3, {
      watch(request, stream, fake) {
        asked.push(`${fake.id} ${request.cursor}`);
        if (fake.id !== keepsAll) throw rpcError('OUT_OF_RANGE', 'CURSOR_OUTDATED', 'too old');
        stream.write({ events: [event], cursor: 'next' });
      },
    });
    const addresses = started.map(({ address }) => address);
    keepsAll = 'c2';
    for await (const seen of clientOf(addresses).watchEvents({ cursor: 'old' })) {
      expect(seen).toMatchObject({ cursor: 'next', jobId: 'j1' });
      break;
    }
    expect(asked.at(-1)).toBe('c2 old');
    expect(asked.length).toBeLessThanOrEqual(3);
    keepsAll = undefined;
    asked.length = 0;
    const outdated = clientOf(addresses).watchEvents({ cursor: 'old' }).next();
    await expect(outdated.catch(codeOf)).resolves.toBe('outOfRange');
    expect(asked.sort()).toEqual(['c1 old', 'c2 old', 'c3 old']);
  });

  it('an outdated cursor is reported even if a coordinator that might retain more is unreachable', async () => {
    const [fake] = await coordinators(1, {
      watch: () => {
        throw rpcError('OUT_OF_RANGE', 'CURSOR_OUTDATED', 'too old');
      },
    });
    const watching = clientOf([fake!.address, await deadAddress()])
      .watchEvents({ cursor: 'old' })
      .next();
    await expect(watching.catch(codeOf)).resolves.toBe('outOfRange');
  });

  it('gives up after timeoutMs and on an aborted signal', async () => {
    const [fake] = await coordinators(1, {
      getJob: (jobId) => wireJob(jobId),
      watch: (_request, stream) => stream.write({ events: [], cursor: 'c' }),
    });
    const client = clientOf([fake!.address]);
    await expect(client.wait('j1', { timeoutMs: 20 }).catch(codeOf)).resolves.toBe('waitTimedOut');
    await expect(client.wait('j1', { signal: AbortSignal.abort() }).catch(codeOf)).resolves.toBe('cancelled');
  });
});

describe('logs', () => {
  const OUTPUT = Buffer.from('0123456789');

  async function read(client: SynodClient): Promise<LogChunk[]> {
    const chunks: LogChunk[] = [];
    for await (const chunk of client.logs('j1', { follow: true })) chunks.push(chunk);
    return chunks;
  }

  it('go on at the same position when their coordinator is killed, and repeat no byte', async () => {
    const asked: { attempt: number; stdoutPosition: string }[] = [];
    const halfway = new Signal<FakeCoordinator>();
    let final = false;
    const started = await coordinators(2, {
      getJob: (jobId) =>
        wireJob(jobId, final ? 'JOB_STATE_SUCCEEDED' : 'JOB_STATE_RUNNING', { attempts: [{ attempt: 1 }] }),
      logs({ attempt, stdoutPosition }, stream: Writer<object>, from) {
        asked.push({ attempt, stdoutPosition });
        const chunk = (position: number, end: number) =>
          stream.write({ attempt: 1, stream: 'LOG_STREAM_STDOUT', position, data: OUTPUT.subarray(position, end) });
        if (asked.length === 1) {
          chunk(0, 4);
          return halfway.resolve(from);
        }
        // The coordinator resends output from before the requested position.
        chunk(2, 10);
        final = true;
        stream.end();
      },
    });
    const client = clientOf(started.map((fake) => fake.address));
    const chunks: LogChunk[] = [];
    for await (const chunk of client.logs('j1', { follow: true })) {
      chunks.push(chunk);
      if (chunks.length === 1) await (await halfway.happened).kill();
    }
    expect(Buffer.concat(chunks.map((chunk) => chunk.data)).toString()).toBe('0123456789');
    expect(chunks.map((chunk) => chunk.position)).toEqual([0, 4]);
    expect(asked).toEqual([
      { attempt: 0, stdoutPosition: '0' },
      { attempt: 1, stdoutPosition: '4' },
    ]);
  });

  it('of child jobs go on at the last cursor when their coordinator is killed', async () => {
    const asked: string[] = [];
    const halfway = new Signal<FakeCoordinator>();
    const started = await coordinators(2, {
      getJob: (jobId) => wireJob(jobId, 'JOB_STATE_SUCCEEDED'),
      logs({ cursor }, stream: Writer<object>, from) {
        const part = asked.push(cursor) === 1 ? 'extract' : 'load';
        stream.write({ attempt: 1, stream: 'LOG_STREAM_STDOUT', data: OUTPUT, part, cursor: `after-${part}` });
        if (asked.length === 1) halfway.resolve(from);
        else stream.end();
      },
    });
    const parts: (string | undefined)[] = [];
    for await (const { part } of clientOf(started.map((fake) => fake.address)).logs('j1', { follow: true }))
      if (parts.push(part) === 1) await (await halfway.happened).kill();
    expect(parts).toEqual(['extract', 'load']);
    expect(asked).toEqual(['', 'after-extract']);
  });

  it('follow into the next attempt after an interruption', async () => {
    const asked: number[] = [];
    const [fake] = await coordinators(1, {
      getJob: (jobId) => wireJob(jobId, 'JOB_STATE_SUCCEEDED', { attempts: [{ attempt: 1 }, { attempt: 2 }] }),
      logs({ attempt }, stream) {
        asked.push(attempt);
        if (asked.length === 2) throw rpcError('UNAVAILABLE', 'WORKER_SILENT', 'try again');
        const data = Buffer.from(`attempt ${attempt || 1};`);
        stream.write({ attempt: attempt || 1, stream: 'LOG_STREAM_STDOUT', position: 0, data });
        stream.end();
      },
    });
    const chunks = await read(clientOf([fake!.address]));
    expect(chunks.map((chunk) => Buffer.from(chunk.data).toString()).join('')).toBe('attempt 1;attempt 2;');
    expect(asked).toEqual([0, 2, 2]);
  });

  it('are requested again if a lagging coordinator does not know the job yet', async () => {
    let asked = 0;
    const [fake] = await coordinators(1, {
      getJob: (jobId) => wireJob(jobId, 'JOB_STATE_SUCCEEDED', { attempts: [{ attempt: 1 }] }),
      logs(_request, stream) {
        asked += 1;
        if (asked === 1) throw rpcError('NOT_FOUND', 'JOB_UNKNOWN', 'not here');
        stream.write({ attempt: 1, stream: 'LOG_STREAM_STDERR', position: 0, data: Buffer.from('x') });
        stream.end();
      },
    });
    await expect(read(clientOf([fake!.address]))).resolves.toMatchObject([{ stream: 'stderr', attempt: 1 }]);
  });

  const ended = (tail: string) =>
    wireJob('j1', 'JOB_STATE_SUCCEEDED', {
      attempts: [{ attempt: 1, state: 'ATTEMPT_STATE_SUCCEEDED', finishedAtMs: '2', stdoutTail: Buffer.from(tail) }],
    });

  it('have connections of their own, which are closed when a reader is at the end, or leaves', async () => {
    const [fake] = await coordinators(1, {
      getJob: (jobId) => wireJob(jobId, 'JOB_STATE_SUCCEEDED', { attempts: [{ attempt: 1 }] }),
      logs({ jobId }, stream) {
        stream.write({ attempt: 1, stream: 'LOG_STREAM_STDOUT', position: 0, data: OUTPUT });
        if (jobId === 'j1') stream.end();
      },
    });
    const client = clientOf([fake!.address]);
    await client.get('j1');
    await fake!.connections(1);
    const readers = ['j2', 'j3', 'j4'].map((jobId) => client.logs(jobId, { follow: true })[Symbol.asyncIterator]());
    for (const reader of readers) await expect(reader.next()).resolves.toMatchObject({ done: false });
    await fake!.connections(4);
    for (const reader of readers) await reader.return?.(undefined);
    await expect(read(client)).resolves.toHaveLength(1);
    await fake!.connections(1);
  });

  it('do not block other calls of the client when nobody reads them', async () => {
    const writtenWhole = new Signal();
    const [fake] = await coordinators(1, {
      submitJob: () => ({ jobId: 'j2' }),
      logs(_request, stream) {
        // Send 4 MiB of output, which is four times the connection's HTTP/2 flow-control window.
        for (let at = 0; at < 64; at += 1) {
          const data = Buffer.alloc(64 * 1024);
          stream.write({ attempt: 1, stream: 'LOG_STREAM_STDOUT', position: at * data.length, data });
        }
        writtenWhole.resolve();
      },
    });
    const client = clientOf([fake!.address]);
    const reader = client.logs('j1', { follow: true })[Symbol.asyncIterator]();
    await reader.next();
    await writtenWhole.happened;
    await expect(client.submit(SPEC)).resolves.toEqual({ jobId: 'j2', replayed: false });
    await reader.return?.(undefined);
  });

  it('are requested again if their end is not available yet, even if the record matches what was read', async () => {
    const asked: string[] = [];
    const [fake] = await coordinators(1, {
      getJob: () => ended('x'.repeat(4_096)),
      logs({ stdoutPosition, whole }, stream) {
        expect(whole).toBe(true);
        asked.push(stdoutPosition);
        if (asked.length === 2) throw rpcError('UNAVAILABLE', 'LOG_INCOMPLETE', 'its worker does not answer');
        const data = Buffer.from('x'.repeat(5_000));
        stream.write({ attempt: 1, stream: 'LOG_STREAM_STDOUT', position: stdoutPosition, data });
        if (asked.length === 1) throw rpcError('UNAVAILABLE', 'LOG_INCOMPLETE', 'its worker does not answer');
        stream.end();
      },
    });
    const chunks = await read(clientOf([fake!.address]));
    expect(chunks.map((chunk) => chunk.position)).toEqual([0, 5_000]);
    expect(asked).toEqual(['0', '5000', '5000']);
  });

  it('are requested again while the job record shows that their end is missing', async () => {
    const asked: string[] = [];
    const [fake] = await coordinators(1, {
      getJob: () => ended('0123456789'),
      logs({ stdoutPosition }, stream) {
        asked.push(stdoutPosition);
        const [from, to] = asked.length === 1 ? [0, 4] : [4, asked.length === 2 ? 4 : 10];
        if (to > from)
          stream.write({ attempt: 1, stream: 'LOG_STREAM_STDOUT', position: from, data: OUTPUT.subarray(from, to) });
        stream.end();
      },
    });
    const chunks = await read(clientOf([fake!.address]));
    expect(Buffer.concat(chunks.map((chunk) => chunk.data)).toString()).toBe('0123456789');
    expect(asked).toEqual(['0', '4', '4']);
  });
});
