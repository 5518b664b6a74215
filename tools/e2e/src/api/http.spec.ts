import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, runToEnd, until, untilPasses } from '../index.js';
import { ResumingEvents } from '../harness/event-stream.js';

/** The number of lines printed by the job whose output is streamed while a coordinator is killed. */
const LINES = 150;
const LINE_SECONDS = 0.03;
/** The number of jobs whose events are watched while a coordinator is killed. */
const JOBS = 60;

describe('cluster (3 coordinators, 1 agent) over HTTP', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 1 });
  });
  afterAll(() => cluster.stop());

  const post = async (base: string, path: string, body: object, headers: Record<string, string> = {}) =>
    fetch(`${base}${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    });

  /** Tries the coordinators in turn until one accepts the job. The idempotency key prevents duplicates. */
  async function submit(bases: readonly string[], spec: object, key: string): Promise<string> {
    for (let turn = 0; ; turn += 1) {
      try {
        const response = await post(bases[turn % bases.length] ?? '', '/v1/jobs', spec, { 'idempotency-key': key });
        if (response.status === 200 || response.status === 201)
          return ((await response.json()) as { jobId: string }).jobId;
        if (response.status !== 503) throw new TypeError(`${String(response.status)} ${await response.text()}`);
      } catch (error) {
        // `fetch` sets `cause` when a connection is refused or broken. Only those errors are retried.
        if ((error as { cause?: unknown }).cause === undefined) throw error;
      }
    }
  }

  it('10,000 jobs in one request are all there when their ids come, and another coordinator gives the same for the same key', async () => {
    const jobs = Array.from({ length: 10_000 }, (_, at) => ({
      handler: { handler: 'nobody' },
      labels: { at: String(at) },
    }));
    let wasRepeated = false;
    // A busy cluster may answer 503, which tells the client to repeat the request with its key.
    const send = (id: string) =>
      until('an answer other than 503', async () => {
        const response = await post(cluster.httpOf(id), '/v1/jobs', { jobs }, { 'idempotency-key': 'large' });
        if (response.status !== 503) return response;
        wasRepeated = true;
        return undefined;
      });
    const first = await send('c1');
    const { jobIds } = (await first.json()) as { jobIds: string[] };
    expect(wasRepeated ? [200, 201] : [201]).toContain(first.status);
    expect(new Set(jobIds).size).toBe(10_000);
    for (const at of [0, 4_999, 9_999])
      expect((await cluster.client.get(jobIds[at] ?? '')).spec.labels).toEqual({ at: String(at) });
    expect(await (await send('c2')).json()).toEqual({ jobIds, replayed: true });
  });

  it('events and output are followed through the leader’s death by SIGKILL: no gap, no repetition', async () => {
    const leader = await cluster.leader();
    const ids = [leader, ...cluster.coordinatorIds().filter((id) => id !== leader)];
    const bases = ids.map((id) => cluster.httpOf(id));
    // The job prints the second half of its lines only after the leader is dead, however long that takes.
    const leaderIsDead = join(cluster.directory, 'leader-is-dead');
    const halfTime = `while [ $i = ${String(LINES / 2)} ] && [ ! -e ${leaderIsDead} ]; do sleep 0.05; done`;
    const script = `for i in $(seq ${String(LINES)}); do echo "line $i"; sleep ${String(LINE_SECONDS)}; ${halfTime}; done`;
    const jobId = await submit(
      bases,
      { exec: { command: 'sh', args: ['-c', script] }, lostAfterMs: HANG_LIMIT_MS },
      'followed',
    );

    const output = new ResumingEvents(bases, `/v1/jobs/${jobId}/logs?follow=true`);
    const outputEnd = output.follow(({ event }) => event === 'end');
    const events = new ResumingEvents(bases, '/v1/events?types=jobSubmitted&types=jobFinished');
    const submitted: string[] = [];
    const finished = new Set<string>();
    const eventsEnd = events.follow(({ event, data }) => {
      if (event === 'jobFinished') finished.add((JSON.parse(data) as { jobId: string }).jobId);
      return submitted.length === JOBS && submitted.every((id) => finished.has(id));
    });
    await until('the stream of events', () => events.servers[0]);
    await output.atLeast(10);
    for (let number = 0; number < JOBS; number += 1) {
      submitted.push(await submit(bases, { exec: { command: 'true' } }, `job ${String(number)}`));
      if (number === JOBS / 3) await cluster.process(leader).end('SIGKILL');
    }
    writeFileSync(leaderIsDead, '');
    const [chunks, receivedEvents] = await Promise.all([outputEnd, eventsEnd]);

    const text = chunks
      .filter(({ event }) => event === 'output')
      .map(({ data }) => Buffer.from((JSON.parse(data) as { data: string }).data, 'base64').toString())
      .join('');
    expect(text).toBe(Array.from({ length: LINES }, (_, index) => `line ${String(index + 1)}\n`).join(''));
    expect(new Set(output.servers).size).toBeGreaterThan(1);

    const jobIdsOf = (type: string) =>
      receivedEvents
        .filter(({ event }) => event === type)
        .map(({ data }) => (JSON.parse(data) as { jobId: string }).jobId);
    expect(jobIdsOf('jobSubmitted').filter((id) => id !== jobId)).toEqual(submitted);
    expect(
      jobIdsOf('jobFinished')
        .filter((id) => id !== jobId)
        .sort(),
    ).toEqual([...submitted].sort());
    expect(new Set(events.servers).size).toBeGreaterThan(1);
    await cluster.startCoordinator(leader);
    await cluster.allHealthy();
  });

  it.each(['leader', 'follower'])(
    'a %s on its own is not ready, and answers with Retry-After; it itself is well',
    async (role) => {
      const leader = await cluster.leader();
      const alone = cluster.coordinatorIds().find((id) => (id === leader) === (role === 'leader')) ?? '';
      const others = cluster.coordinatorIds().filter((id) => id !== alone);
      // A member that has just restarted may still be catching up, which it can't finish on its own.
      await untilPasses('the member to be ready', async () => {
        expect((await fetch(`${cluster.httpOf(alone)}/readyz`)).status).toBe(200);
      });
      for (const id of others) cluster.process(id).kill('SIGSTOP');
      try {
        const base = cluster.httpOf(alone);
        const statusOf = async (path: string) => (await fetch(`${base}${path}`)).status;
        await untilPasses('readyz to name the missing leader alone', async () => {
          const response = await fetch(`${base}/readyz`);
          const { checks } = (await response.json()) as { checks: { name: string; ok: boolean }[] };
          expect(response.status).toBe(503);
          expect(checks.filter(({ ok }) => !ok).map(({ name }) => name)).toEqual(['leader']);
          expect(await statusOf('/healthz')).toBe(200);
        });
        const refused = await post(base, '/v1/jobs', { exec: { command: 'true' } }, { prefer: 'wait=1' });
        expect(refused.status).toBe(503);
        expect(Number(refused.headers.get('retry-after'))).toBeGreaterThanOrEqual(1);
        expect(await refused.json()).toMatchObject({
          code: expect.stringMatching(/NO_LEADER|OUTCOME_UNKNOWN/) as unknown,
        });
      } finally {
        for (const id of others) cluster.process(id).kill('SIGCONT');
      }
      await cluster.allHealthy();
    },
  );

  it.each(['echo whole', 'true'])(
    'plain text that follows a command fails if another attempt (%s) comes after output, unless lossless is false',
    async (second) => {
      const gate = join(cluster.directory, `followed-${second.length}`);
      const first = `echo half; until [ -e '${gate}' ]; do sleep 0.1; done; exit 1`;
      const script = `[ $SYNOD_ATTEMPT = 2 ] || { ${first}; }; ${second}`;
      const jobId = (await cluster.cli(['submit', '--retries', '1', '--', 'sh', '-c', script])).stdout.trim();
      const url = `${cluster.httpOf(await cluster.leader())}/v1/jobs/${jobId}/logs?follow=true`;
      const follow = async (query: string) => {
        const reader = ((await fetch(url + query)).body as ReadableStream<Uint8Array>).getReader();
        expect(Buffer.from((await reader.read()).value ?? []).toString()).toBe('half\n');
        return reader;
      };
      const readers = await Promise.all(['', '&lossless=false', '&attempt=1'].map(follow));
      writeFileSync(gate, '');
      const ends = await Promise.allSettled(
        readers.map(async (reader) => {
          while (!(await reader.read()).done);
        }),
      );
      expect(ends.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled']);
    },
  );

  it('curl, as in the README: submits, follows, lists', async () => {
    const host = cluster.httpOf(await cluster.leader()).replace('http://', '');
    const curl = async (...args: string[]) => (await runToEnd('curl', ['-sS', ...args], {})).stdout;
    const json = ['-H', 'Content-Type: application/json'];
    const curlOutput = await curl(`${host}/v1/jobs`, ...json, '-d', '{"exec": {"command": "echo", "args": ["hello"]}}');
    const { jobId } = JSON.parse(curlOutput) as { jobId: string };
    expect(await curl('-N', `${host}/v1/jobs/${jobId}/logs?follow=true`)).toBe('hello\n');
    expect(JSON.parse(await curl(`${host}/v1/jobs?states=succeeded`))).toMatchObject({
      jobs: expect.any(Array) as unknown,
    });
  });
});
