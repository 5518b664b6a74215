import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { AppProcess, ROOT } from '../harness/processes.js';
import { commandOf } from '../harness/snippets.js';
import { createWorkDirectory, releaseWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, until } from '../index.js';

const QUICK: JobSpec = { exec: { command: 'true' }, lostAfterMs: 3_000 };
const LATER: JobSpec = { ...QUICK, delayMs: 3_600_000 };

/** Each fault is a statement that is put at the start of one function of the state machine. */
const FAULTS = {
  submitJobs: 'if (arguments[2].specs.some(({ queue }) => queue === "bad-command")) throw new Error("injected");',
  finishAttempt: 'if (arguments[2].spec.queue === "bad-result") throw new Error("injected");',
  fireJobTimer: 'if (arguments[2].spec.queue === "bad-timer") throw new Error("injected");',
};

/** Copies the built programs into `apps`, and injects the faults into the coordinator's bundle. */
function buildFaultyPrograms(apps: string): void {
  const built = join(ROOT, 'dist', 'apps');
  for (const app of ['coordinator', 'cli']) cpSync(join(built, app), join(apps, app), { recursive: true });
  symlinkSync(join(built, 'worker-agent'), join(apps, 'worker-agent'));
  const bundle = join(apps, 'coordinator', 'main.bundle.cjs');
  let source = readFileSync(bundle, 'utf8');
  for (const [name, fault] of Object.entries(FAULTS)) {
    const head = new RegExp(`function ${name}\\d*\\(state\\d*, entry\\d*, .*\\) \\{\\n`, 'g');
    expect(source.match(head)).toHaveLength(1);
    source = source.replace(head, `$&${fault}\n`);
  }
  writeFileSync(bundle, source);
  rmSync(`${bundle}.v8cache`);
}

/** Returns the words of the command on the disaster page that starts with `start`, with its examples replaced. */
function commandOnPage(start: string, replacements: Readonly<Record<string, string>> = {}): string[] {
  const line = commandOf('docs/operating/disaster.md', `synod ${start}`, 'An entry stops every coordinator');
  const words = line.split(' ').slice(1);
  return words.map((word) => replacements[word] ?? word);
}

describe('a cluster of three whose coordinators all throw on one log entry', () => {
  let apps: string;
  let cluster: LocalCluster;
  let members = ['c1', 'c2', 'c3'];
  /** The state that each acknowledged job must have after a recovery. */
  const acknowledged = new Map<string, string>();

  beforeAll(async () => {
    apps = createWorkDirectory('synod-faulty-');
    buildFaultyPrograms(apps);
    cluster = await LocalCluster.start({ coordinators: 3, joining: 6, agents: 1, apps });
  });

  afterAll(async () => {
    await cluster.stop();
    releaseWorkDirectory(apps);
  });

  async function synod(words: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await cluster.cli(words, { apps });
    expect({ words, status, stderr: status === 0 ? '' : stderr }).toEqual({ words, status: 0, stderr: '' });
    return stdout;
  }

  async function runJob(): Promise<string> {
    const { jobId } = await cluster.client.submit(QUICK);
    expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    acknowledged.set(jobId, 'succeeded');
    return jobId;
  }

  async function submitJobs(): Promise<void> {
    await runJob();
    for (const spec of [LATER, { ...LATER, mode: 'atMostOnce' } as const]) {
      acknowledged.set((await cluster.client.submit(spec)).jobId, 'waiting');
    }
  }

  const lastLineOf = (id: string): string | undefined =>
    /^coordinator: .*(?=\n$)/m.exec(cluster.process(id).stderr)?.[0];

  /** Waits until a majority has died, stops the rest, and returns the last log line of a coordinator that died. */
  async function stopAfterFailure(): Promise<{ line: string; slot: string }> {
    const lines = await until('a majority to stop', async () => {
      const found = members.flatMap((id) => (cluster.process(id).isRunning ? [] : (lastLineOf(id) ?? [])));
      return found.length >= 2 ? found : undefined;
    });
    await Promise.all(members.map((id) => cluster.process(id).end('SIGTERM')));
    const [line = ''] = lines;
    return { line, slot: /--before-slot (\d+)/.exec(line)?.[1] ?? '' };
  }

  /** Returns the first member whose log has the entry, and what `inspect` shows of it. */
  async function inspect(slot: string): Promise<{ id: string; shown: string }> {
    for (const id of members) {
      const words = commandOnPage('cluster inspect', { '/var/lib/synod': cluster.dataOf(id), '4711': slot });
      const { status, stdout } = await cluster.cli(words, { apps });
      if (status === 0) return { id, shown: stdout };
    }
    throw new Error(`no member has slot ${slot}`);
  }

  /** Runs the page's `recover` command, and lets two new coordinators join. Returns what the command printed. */
  async function recover(id: string, slot: string, joining: readonly string[]): Promise<string> {
    const own = { c1: id, 'a:7401': cluster.addressOf(id), '/var/lib/synod': cluster.dataOf(id), '4711': slot };
    const words = [...commandOnPage('cluster recover', own), '--http-listen', 'off'];
    const process = new AppProcess('cli', id, words, join(cluster.directory, 'logs', `${id}.log`), [], apps);
    cluster.processes.set(id, process);
    await process.ready();
    for (const other of joining) await cluster.joinCoordinator(other);
    members = [id, ...joining];
    await cluster.voters(...members);
    return process.stderr;
  }

  async function releaseAndCheck(): Promise<void> {
    expect(await synod(commandOnPage('cluster release'))).toContain('released: the cluster goes on, and 0 failed');
    const before = [...acknowledged.keys()];
    const next = await runJob();
    expect(before.filter((jobId) => jobId >= next)).toEqual([]);
    for (const [jobId, state] of acknowledged) expect(await cluster.client.get(jobId)).toMatchObject({ jobId, state });
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  }

  it('comes back with every acknowledged job after a command threw', async () => {
    await submitJobs();
    const exec = { command: 'true', env: { PASSWORD: 'hunter2' }, secretEnv: ['PASSWORD'] };
    const client = cluster.client;
    const gaveUp = new AbortController();
    const submission = client.submit({ exec, queue: 'bad-command' }, { signal: gaveUp.signal }).catch(() => 'failed');
    const { line, slot } = await stopAfterFailure();
    gaveUp.abort();
    expect(await submission).toBe('failed');
    expect(line).toMatch(
      /slot \d+ can't be applied: command \d+ of \d+, submitJobs from a client at 127.0.0.1.*\(injected\)/,
    );

    const { id, shown } = await inspect(slot);
    expect(shown).toContain('submitJobs (1 job in queue bad-command)');
    expect(shown).toContain('[synod:secret]');
    expect(shown).not.toContain('hunter2');
    expect(await recover(id, slot, ['c4', 'c5'])).toContain(`slot ${slot}: submitJobs (1 job in queue bad-command)`);
    expect(await synod(commandOnPage('cluster status'))).toContain(`recovered to the state before slot ${slot}`);
    await releaseAndCheck();
  });

  it('comes back with every acknowledged job after a timer threw, once the job of that timer is cancelled', async () => {
    await submitJobs();
    const schedule = { everyMs: 3_600_000, job: QUICK };
    for (const scheduleId of ['to-pause', 'to-delete']) await cluster.client.schedules.set(scheduleId, schedule);
    const { jobId } = await cluster.client.submit({ ...LATER, queue: 'bad-timer' });
    await cluster.cli(['job', 'change', jobId, '--delay', '1s']);
    const { line, slot } = await stopAfterFailure();
    expect(line).toMatch(new RegExp(`advanceTime from coordinator c\\d, working on job ${jobId}, failed`));

    const { id, shown } = await inspect(slot);
    expect(shown).toContain('advanceTime');
    // The timer is overdue while the new members join, and must not fire before the release.
    await recover(id, slot, ['c6', 'c7']);
    await synod(commandOnPage('job cancel', { ID: jobId }));
    acknowledged.set(jobId, 'cancelled');
    await synod(commandOnPage('schedule pause', { NAME: 'to-pause' }));
    await synod(['schedule', 'delete', 'to-delete']);
    await synod(['queue', 'pause', 'bad-timer']);
    await releaseAndCheck();
    const schedules: unknown = JSON.parse(await synod(['schedule', 'list', '--output', 'json']));
    expect(schedules).toMatchObject([{ scheduleId: 'to-pause', paused: true }]);
  });

  it("comes back after a worker's result threw, once its job is cancelled", async () => {
    await submitJobs();
    const { jobId } = await cluster.client.submit({ ...QUICK, queue: 'bad-result' });
    const { line, slot } = await stopAfterFailure();
    expect(line).toContain(`working on job ${jobId}, failed`);

    await recover((await inspect(slot)).id, slot, ['c8', 'c9']);
    await synod(commandOnPage('job cancel', { ID: jobId }));
    acknowledged.set(jobId, 'cancelled');
    await releaseAndCheck();
  });
});
