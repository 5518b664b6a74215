import { overlapPolicies } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { OverlapPolicy } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import type { WireJobSpecInput } from '@synod/wire';
import { ApiClient } from '../all-features/api-client.js';
import { commandLine } from '../workers/process-table.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';

/** There is one schedule for each policy, with the policy's name as its id. */
export const POLICIES: readonly OverlapPolicy[] = [
  'skip',
  'bufferOne',
  'bufferAll',
  'cancelOther',
  'terminateOther',
  'allowAll',
];

const EVERY_MS = 2_000;
const MEAN_PAUSE_MS = 500;
const WEBHOOK_KEY = 'the-key-of-the-webhook';
/** How long a client waits to be sure that a timed-out request can no longer take effect. */
const FORGOTTEN_MS = 5_000;

/** The API client and the helpers with which a simulated user acts on one schedule. */
interface Scene {
  readonly api: ApiClient;
  readonly random: SeededRandom;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly scheduleId: OverlapPolicy;
  /** Picks one of the schedule's latest runs. */
  readonly recentRun: () => string;
  /** Returns a number that no other request has used. */
  readonly nextNumber: () => number;
}

type Action = (scene: Scene) => Promise<unknown>;

function someJob(random: SeededRandom): WireJobSpecInput {
  const command = (exitCode: number): WireJobSpecInput => ({
    exec: { command: 'simulated', args: commandLine(random.integer(100, 500), exitCode, false) },
    lostAfterMs: 3_000,
    killGraceMs: 100,
    waitForWorker: true,
  });
  const exitCode = Number(random.chance(0.5));
  const steps = [
    { name: 'first', job: command(0) },
    { name: 'second', needs: { first: 'succeeded' }, job: command(exitCode) },
  ];
  if (random.chance(0.3)) return { workflow: { steps } };
  return { ...command(exitCode), ...(random.chance(0.5) && { scheduleToStartTimeoutMs: 1_000 }) };
}

const define: Action = ({ api, random, scheduleId }) =>
  api.call('SetSchedule', {
    scheduleId,
    spec: {
      timing: { interval: { everyMs: EVERY_MS } },
      overlap: overlapPolicies.toWire[scheduleId],
      catchUp: 'CATCH_UP_POLICY_ALL',
      webhook: { verify: 'WEBHOOK_VERIFICATION_TOKEN', key: WEBHOOK_KEY },
      job: someJob(random),
    },
  });

const backfill: Action = ({ api, random, scheduleId, nextNumber }) => {
  const fromMs = nextNumber() * 10 * EVERY_MS;
  const asked = random.pick([
    {},
    {},
    { maxRunning: 2 },
    { maxRunning: 3 },
    { overlap: overlapPolicies.toWire.allowAll },
  ]);
  return api.call('BackfillSchedule', {
    scheduleId,
    fromMs,
    toMs: fromMs + 3 * EVERY_MS,
    missing: random.chance(0.3),
    ...asked,
  });
};

const ACTIONS: readonly Action[] = [
  define,
  backfill,
  backfill,
  ({ api, random, scheduleId }) =>
    api.call('TriggerSchedule', {
      scheduleId,
      ...(random.chance(0.2) && { overlap: overlapPolicies.toWire.allowAll }),
    }),
  ({ api, scheduleId }) => api.call('TriggerSchedule', { scheduleId, date: '2020-02-29' }),
  ({ api, scheduleId }) => api.post({ scheduleId, headers: { authorization: `Bearer ${WEBHOOK_KEY}` }, body: '{}' }),
  ({ api, recentRun }) => api.call('RetryJob', { jobId: recentRun() }),
  ({ api, recentRun }) => api.attempt('RetryJob', { jobId: `${recentRun()}.second` }),
  ({ api, recentRun }) => api.call('RetryJobs', { jobIds: [...new Set([recentRun(), recentRun(), recentRun()])] }),
  ({ api }) => api.call('RedriveQueue', { queue: 'default', limit: 2 }),
  ({ api, recentRun, nextNumber }) =>
    api.call('ResubmitJob', { jobId: recentRun(), idempotencyKey: `key-${nextNumber()}` }),
  ({ api, recentRun }) => api.call('CancelJob', { jobId: recentRun(), reason: 'simulated' }),
  ({ api, recentRun }) => api.attempt('ChangeJob', { jobId: recentRun(), queue: 'other' }),
  async (scene) => {
    const { api, random, scheduleId, wait } = scene;
    await api.call(random.pick(['PauseSchedule', 'DeleteSchedule'] as const), { scheduleId });
    await wait(random.between(0, 500));
    await define(scene);
    await api.call('ResumeSchedule', { scheduleId });
  },
];

/** One user for each overlap policy, who starts the runs of a schedule in every way that there is. */
export function turnsWorkload(event: CountEvent): Workload {
  const runIds = new Map<string, string[]>(POLICIES.map((scheduleId) => [scheduleId, []]));
  let hasLevel = false;
  let numbers = 0;
  const learn = ({ view, events }: ObservedEntry): void => {
    hasLevel = view.featureLevel >= MIN_SERVING_LEVEL;
    for (const it of events) {
      if (it.type === 'jobSubmitted' && it.firing !== undefined) runIds.get(it.firing.scheduleId)?.push(it.jobId);
    }
  };
  return {
    checkers: [{ learn }],
    run: async (clients) => {
      const { random, wait, untilFinished } = clients;
      const api = new ApiClient(clients, event);
      while (!hasLevel) await wait(100);
      const users = POLICIES.map((scheduleId) => {
        const recentRun = () => random.pick(['j000000000000000', ...(runIds.get(scheduleId) ?? [])].slice(-12));
        return keepActing({ api, random, wait, scheduleId, recentRun, nextNumber: () => (numbers += 1) }, clients);
      });
      await Promise.all(users);
      await wait(FORGOTTEN_MS);
      await Promise.all(POLICIES.map((scheduleId) => api.call('DeleteSchedule', { scheduleId })));
      await untilFinished([...runIds.values()].flat());
    },
  };
}

async function keepActing(scene: Scene, { isStopped }: WorkloadClients): Promise<void> {
  await define(scene);
  for (;;) {
    for (const action of scene.random.shuffle(ACTIONS)) {
      await scene.wait(scene.random.between(0, 2 * MEAN_PAUSE_MS));
      if (isStopped()) return;
      await action(scene);
    }
  }
}
