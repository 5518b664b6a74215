import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';

const COORDINATORS = 3;
const QUORUM = 2;
const SAMPLES = 10;

/** One traced system call of a coordinator. Times are in seconds since the Unix epoch. */
interface SystemCall {
  readonly name: string;
  readonly text: string;
  readonly startedAt: number;
  readonly endedAt: number;
}

const hasStrace = (() => {
  try {
    execFileSync('strace', ['-V'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
})();

(hasStrace ? describe : describe.skip)('system calls of 3 coordinators (needs strace)', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({
      coordinators: COORDINATORS,
      agents: 0,
      coordinatorWrapper: (id, directory) => [
        // With -D, strace runs as a grandchild, so the coordinator is our direct child and receives our signals.
        'strace',
        '-D',
        '-ff',
        '-y',
        '-ttt',
        '-T',
        '-s',
        '16384',
        '-o',
        join(directory, `trace-${id}`),
        '-e',
        'trace=fdatasync,pwrite64,pwritev,write,writev',
      ],
    });
  });

  afterAll(async () => {
    await cluster.stop();
  });

  it('an acknowledgement leaves only after a quorum wrote the job and flushed it', async () => {
    const samples: { marker: string; jobId: string }[] = [];
    for (let index = 0; index < SAMPLES; index++) {
      const marker = `marker-${String(index)}-${String(process.pid)}`;
      const { jobId } = await cluster.client.submit({ handler: { handler: 'nobody' }, labels: { marker } });
      samples.push({ marker, jobId });
    }
    // Wait for the traces to be complete. strace logs a system call only after it returns, which can be after the
    // client has received the answer.
    await until('every acknowledgement in the traces', () => {
      const traces = cluster.coordinatorIds().map((id) => readTrace(cluster.directory, id));
      const isTraced = (jobId: string): boolean => traces.some((own) => Number.isFinite(firstSent(own, jobId)));
      return samples.every(({ jobId }) => isTraced(jobId)) || undefined;
    });
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    const calls = cluster.coordinatorIds().map((id) => readTrace(cluster.directory, id));
    for (const { marker, jobId } of samples) {
      const answeredAt = Math.min(...calls.map((own) => firstSent(own, jobId)));
      const flushedAt = calls.map((own) => durableAt(own, marker)).sort((a, b) => a - b);
      expect(Number.isFinite(answeredAt)).toBe(true);
      expect({ marker, afterQuorum: (flushedAt[QUORUM - 1] ?? Infinity) <= answeredAt }).toEqual({
        marker,
        afterQuorum: true,
      });
    }
  });
});

/** When this coordinator first sent the job's id on a socket. No client can know the id before then. */
function firstSent(calls: readonly SystemCall[], jobId: string): number {
  return calls.find(({ text }) => isSocket(text) && text.includes(jobId))?.startedAt ?? Infinity;
}

/**
 * Returns the time at which the log record that contains `marker` became durable on this coordinator. The record is
 * durable after three system calls: the write of the record, an fdatasync, and the synchronous write of LMDB's meta
 * page.
 */
function durableAt(calls: readonly SystemCall[], marker: string): number {
  const ofLog = calls.filter(({ text }) => isLogFile(text));
  const written = ofLog.find(({ name, text }) => name !== 'fdatasync' && text.includes(marker));
  if (written === undefined) return Infinity;
  const flushed = ofLog.find(({ name, startedAt }) => name === 'fdatasync' && startedAt >= written.endedAt);
  if (flushed === undefined) return Infinity;
  const meta = ofLog.find(({ name, startedAt }) => name !== 'fdatasync' && startedAt >= flushed.endedAt);
  return meta?.endedAt ?? Infinity;
}

/** Whether a traced call is on a file of the log. `strace -y` prints each descriptor's path after its number. */
function isLogFile(text: string): boolean {
  return /^\d+<[^>]*\/log\//.test(text);
}

function isSocket(text: string): boolean {
  return /^\d+<socket:/.test(text);
}

/** Returns the system calls of all threads of a coordinator, sorted by start time. */
function readTrace(directory: string, id: string): SystemCall[] {
  return readdirSync(directory)
    .filter((file) => file.startsWith(`trace-${id}.`))
    .flatMap((file) => readFileSync(join(directory, file), 'latin1').split('\n'))
    .flatMap((line) => {
      const match = /^(\d+\.\d+) (\w+)\((.*)<(\d+\.\d+)>$/.exec(line);
      if (match === null) return [];
      const startedAt = Number(match[1]);
      return [{ name: match[2] ?? '', text: match[3] ?? '', startedAt, endedAt: startedAt + Number(match[4]) }];
    })
    .sort((a, b) => a.startedAt - b.startedAt);
}
