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
        'trace=openat,pwrite64,write,writev',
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
 * Returns the time at which the log record that contains `marker` became durable on this coordinator. That is when its
 * write returned, provided that every segment was opened with O_DSYNC.
 */
function durableAt(calls: readonly SystemCall[], marker: string): number {
  const ofSegments = calls.filter(({ text }) => /\.segment[">]/.test(text));
  const opened = ofSegments.filter(({ name }) => name === 'openat');
  if (opened.length === 0 || !opened.every(({ text }) => text.includes('O_DSYNC'))) return Infinity;
  // The stamp that starts each sector may interrupt the marker.
  const written = ofSegments.find(
    ({ name, text }) => name === 'pwrite64' && text.replaceAll('body', '').includes(marker),
  );
  return written?.endedAt ?? Infinity;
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
