import { until } from '../index.js';
import type { PodCluster } from './pod-cluster.js';
import { FOR_A_SECOND, inPod, PodJobs } from './pod-jobs.js';

/**
 * Runs `count` jobs, four at a time. At even steps of their progress, it kills in turn one of these launchers, the
 * leader and the API server, `rounds` times each. Every job must succeed without overlapping attempts or leftovers.
 */
export async function checkUnderKills(
  pods: PodCluster,
  { count, rounds, launchers }: { count: number; rounds: number; launchers: readonly string[] },
): Promise<void> {
  const { cluster, plane } = pods;
  const jobs = new PodJobs(pods);
  await cluster.client.queues.set('chaos', { maxRunning: 4 });
  const spec = { queue: 'chaos', exec: inPod(FOR_A_SECOND) };
  const jobIds = await cluster.client.submitMany(Array.from({ length: count }, () => spec));

  async function killLauncher(id: string): Promise<void> {
    await cluster.process(id).end('SIGKILL');
    await pods.startLauncher(id);
  }
  async function killLeader(): Promise<void> {
    const id = await cluster.leader();
    await cluster.process(id).end('SIGKILL');
    await cluster.startMember(id);
    await cluster.allHealthy();
  }
  const kills = Array.from({ length: rounds }, (_, round) => [
    () => killLauncher(launchers[round % launchers.length] ?? ''),
    killLeader,
    () => plane.restartApiServer(),
  ]).flat();
  const countStarted = () => jobIds.filter((jobId) => jobs.trace(jobId).length > 0).length;
  const jobsPerKill = count / kills.length;
  for (let started = 0, killed = 0; started < count; started++) {
    await until(`more than ${started} jobs to start`, () => countStarted() > started || undefined);
    if (started >= killed * jobsPerKill) await kills[killed++]?.();
  }

  for (const jobId of jobIds) {
    const { state, attempts } = await jobs.ended(jobId);
    const writers = jobs.writers(jobId);
    expect({ jobId, state, writers }).toEqual({
      jobId,
      state: 'succeeded',
      writers: writers.toSorted((a, b) => a - b),
    });
    expect(writers.at(-1)).toBe(attempts.at(-1)?.attempt);
  }
  await jobs.untilNothingIsLeft();
}
