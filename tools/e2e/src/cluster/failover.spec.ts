import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job, JobOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { Gate } from '../harness/gate.js';
import { untilRunning } from '../harness/jobs.js';

const JOBS = 200;
/**
 * A job's script. It appends a start line to a journal file, runs a command, and appends an end line. Its arguments are
 * the job's key, the journal's path and the command.
 */
const SCRIPT =
  'echo "$1 $SYNOD_ATTEMPT $SYNOD_FENCING_TOKEN start" >> "$2"; eval "$3"; echo "$1 $SYNOD_ATTEMPT $SYNOD_FENCING_TOKEN end" >> "$2"';

interface Line {
  readonly key: string;
  readonly attempt: number;
  readonly token: bigint;
  readonly what: string;
}

describe('cluster (3 coordinators, 3 agents) under kill -9', () => {
  let cluster: LocalCluster;
  let journal: string;
  /**
   * For each job whose submission was acknowledged, maps the job's id to the name under which the job writes to the
   * test's journal file.
   */
  const acknowledged = new Map<string, string>();

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 3, capacity: 8 });
    journal = join(cluster.directory, 'journal');
    appendFileSync(journal, '');
  });

  afterAll(async () => {
    await cluster.stop();
  });

  it('200 shell jobs: the leader is killed in the middle, then an agent; every acknowledged job ends', async () => {
    let killedLeader = '';
    let killedAgent = '';
    for (let index = 0; index < JOBS; index += 10) {
      if (index === 60) killedLeader = await killLeader();
      if (index === 130) killedAgent = await submitTenAndKillAgent(index);
      else await submitTen(index, 'sleep 4');
    }
    const jobs = await Promise.all([...acknowledged.keys()].map((jobId) => cluster.client.wait(jobId)));
    expect(jobs.filter((job) => job.state !== 'succeeded')).toEqual([]);
    expect(killedLeader).not.toBe('');

    const repeated = jobs.filter((job) => job.attempts.length > 1);
    // Only jobs that were on the killed agent ran again.
    expect(
      repeated
        .flatMap((job) => job.attempts.slice(0, -1).map((attempt) => attempt.workerId))
        .filter((id) => id !== killedAgent),
    ).toEqual([]);
    expect(repeated.length).toBeGreaterThan(0);
    expectJournal(jobs, new Set(repeated.map((job) => job.jobId)));
  });

  it('the killed coordinator catches up and all state hashes are equal', async () => {
    const dead = cluster.coordinatorIds().filter((id) => !cluster.process(id).isRunning);
    expect(dead).toHaveLength(1);
    await Promise.all(dead.map((id) => cluster.startCoordinator(id)));
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  it('all three coordinators killed with work under way, and restarted: nothing acknowledged is lost, nothing runs twice', async () => {
    const gate = new Gate(cluster.directory);
    const held: string[] = [];
    // Use a very long `lostAfterMs`, so that no attempt is declared lost during the restart, however slow it is.
    const options = { lostAfterMs: HANG_LIMIT_MS };
    for (let index = JOBS; index < JOBS + 60; index += 10) held.push(await submitTen(index, gate.waitCommand, options));
    await untilRunning(cluster.client, held.slice(0, 1));
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.startCoordinator(id)));
    gate.open();
    const jobs = await Promise.all([...acknowledged.keys()].map((jobId) => cluster.client.wait(jobId)));
    expect(jobs.filter((job) => job.state !== 'succeeded')).toEqual([]);
    expectJournal(jobs, new Set(jobs.filter((job) => job.attempts.length > 1).map((job) => job.jobId)));
    expect(jobs.slice(JOBS).filter((job) => job.attempts.length > 1)).toEqual([]);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  /** Submits one job that runs `longCommand`, and nine short ones. Returns the id of the long job. */
  async function submitTen(from: number, longCommand: string, options: JobOptions = {}): Promise<string> {
    const keys = Array.from({ length: 10 }, (_value, offset) => `k${String(from + offset)}`);
    const jobIds = await cluster.client.submitMany(
      keys.map((key, offset) => ({
        ...options,
        exec: { command: 'sh', args: ['-c', SCRIPT, 'sh', key, journal, offset === 0 ? longCommand : 'sleep 0.1'] },
      })),
    );
    jobIds.forEach((jobId, offset) => acknowledged.set(jobId, keys[offset] ?? ''));
    return jobIds[0] ?? '';
  }

  async function killLeader(): Promise<string> {
    const leader = await cluster.leader();
    await cluster.process(leader).end('SIGKILL');
    return leader;
  }

  /**
   * Submits one long job and nine short ones, then kills the agent that runs the long job. The long job's first attempt
   * never finishes by itself, so the kill is sure to interrupt it.
   */
  async function submitTenAndKillAgent(from: number): Promise<string> {
    const jobId = await submitTen(from, 'if [ "$SYNOD_ATTEMPT" = 1 ]; then sleep 600; fi', { priority: 1 });
    await untilRunning(cluster.client, [jobId]);
    const workerId = (await cluster.client.get(jobId)).attempts[0]?.workerId ?? '';
    await cluster.process(workerId).end('SIGKILL');
    return workerId;
  }

  function expectJournal(jobs: readonly Job[], repeated: ReadonlySet<string>): void {
    const lines = readJournal(journal);
    const byKey = groupByKey(lines);
    for (const job of jobs) {
      const key = acknowledged.get(job.jobId) ?? '';
      const own = byKey.get(key) ?? [];
      const ends = own.filter((line) => line.what === 'end');
      expect({ key, ends: ends.length >= 1 }).toEqual({ key, ends: true });
      if (!repeated.has(job.jobId)) expect(own.map((line) => line.what)).toEqual(['start', 'end']);
      expectNoOverlap(own);
    }
  }
});

/** Asserts that attempts don't interleave in the journal, and that fencing tokens rise from one attempt to the next. */
function expectNoOverlap(lines: readonly Line[]): void {
  let token = -1n;
  let open: bigint | undefined;
  for (const line of lines) {
    if (line.what === 'start') {
      expect(line.token > token).toBe(true);
      token = line.token;
      open = line.token;
    } else {
      expect(line.token).toBe(open);
      open = undefined;
    }
  }
}

function readJournal(path: string): Line[] {
  if (!existsSync(path)) return [];
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [key = '', attempt = '', token = '', what = ''] = line.split(' ');
      return { key, attempt: Number(attempt), token: BigInt(token), what };
    });
}

function groupByKey(lines: readonly Line[]): Map<string, Line[]> {
  const groups = new Map<string, Line[]>();
  for (const line of lines) groups.set(line.key, [...(groups.get(line.key) ?? []), line]);
  return groups;
}
