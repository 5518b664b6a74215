import type { WireDefinitionInput } from '@synod/wire';
import { BACKLOG_BUDGET_MIN_BYTES } from '@synod/wire';
import { FREQUENT_PIPELINE } from '../pipelines/pipelines.js';
import { archiveOf } from './archives.js';
import { someNotification, someQueueSettings, someSchedule, someWorkdays } from './definitions.js';
import { submit } from './job-actions.js';
import { submittedJob } from './job-shapes.js';
import { NOTIFICATIONS, QUEUES, SCHEDULES, WORKDAY_SETS } from './scene.js';
import type { Action, Scene } from './scene.js';

const AMPLE_BUDGET_BYTES = 2 ** 28;
const NAMED_LIMIT = 'customers';

export const uploadBundle: Action = async ({ api, random, bundles }) => {
  const uploaded = await api.call('UploadBundle', { archive: archiveOf(`version ${random.integer(1, 3)}`) });
  if (uploaded === undefined) return;
  bundles.push(uploaded.sha256);
  await api.call('DownloadBundle', { sha256: uploaded.sha256 });
};

export const setNotification: Action = (scene) =>
  scene.api.call('SetNotification', { name: scene.random.pick(NOTIFICATIONS), spec: someNotification(scene) });

/** Does what `synod apply --prune` does: plans a set of definitions, and then carries out each change of the plan. */
const apply: Action = async (scene) => {
  const { api, random } = scene;
  const set = random.pick(['prod', 'prod', 'test']);
  const all: WireDefinitionInput[] = [
    { name: random.pick(WORKDAY_SETS), workdays: someWorkdays(scene) },
    { name: random.pick(QUEUES), queue: someQueueSettings(scene) },
    { name: random.pick(NOTIFICATIONS), notification: someNotification(scene) },
    { name: random.pick(SCHEDULES), schedule: someSchedule(scene) },
  ];
  const definitions = all.filter(() => random.chance(0.7)).map((definition) => ({ ...definition, set }));
  const plan = await api.call('PlanDefinitions', { definitions, pruneSet: set, allowEmpty: true });
  const force = random.chance(0.7);
  for (const { kind, name, action, revision: ifRevision } of plan?.changes ?? []) {
    const definition = definitions.find((it) => it.name === name && kind in it);
    if (action === 'delete') await api.call('PruneDefinition', { kind, name, set, ifRevision, force });
    else if (definition !== undefined) await api.call('ApplyDefinition', { definition, ifRevision, force });
  }
};

/** Creates a token for some queues, submits with it, and revokes it while it is still in use. */
const useToken: Action = async (scene) => {
  const { api } = scene;
  const queues = ['default', 'team'];
  const created = await api.call('CreateToken', { role: 'TOKEN_ROLE_SUBMITTER', name: 'deploy', queues });
  if (created === undefined) return;
  const submitWithToken = () => submit(scene, [submittedJob(scene)], created.token);
  await submitWithToken();
  await Promise.all([api.call('RevokeToken', { id: created.id }), submitWithToken()]);
};

const drainWorker: Action = async ({ api, random, wait, workerIds }) => {
  const workerId = random.pick(workerIds);
  const closed = random.chance(0.75)
    ? ({ scheduling: 'WORKER_SCHEDULING_DRAINING', evictAfterMs: 100 } as const)
    : ({ scheduling: 'WORKER_SCHEDULING_CORDONED' } as const);
  await api.call('SetWorkerScheduling', { workerId, reason: 'new kernel', ...closed });
  await wait(random.between(500, 2_000));
  await api.call('SetWorkerScheduling', { workerId, scheduling: 'WORKER_SCHEDULING_ACTIVE' });
};

const pauseQueue: Action = async ({ api, random, wait }) => {
  const queue = random.pick(QUEUES);
  await api.call('PauseQueue', { queue, reason: 'simulated' });
  await wait(random.between(200, 2_000));
  await api.call('ResumeQueue', { queue });
};

/** Uses a queue of its own, because no other action could reset a queue whose keys have settings. */
const holdKey: Action = async ({ api, random, wait }) => {
  const key = { queue: 'customers', limitKey: `customer-${random.integer(1, 2)}` };
  await api.call('SetQueue', { queue: key.queue, settings: { maxRunningPerKey: 2 } });
  await api.call('SetQueueKey', { ...key, limits: { maxRunning: 1 } });
  await api.call('PauseQueueKey', { ...key, forMs: 2_000 });
  await wait(random.between(200, 2_000));
  await api.call('ResetQueueKey', key);
};

const useNamedLimit: Action = async ({ api, random, wait }) => {
  const name = NAMED_LIMIT;
  const key = { name, limitKey: `customer-${random.integer(1, 2)}` };
  await api.call('SetLimit', { name, settings: { queues: [...QUEUES], maxRunningPerKey: 2 } });
  await api.call('SetLimitKey', { ...key, limits: { maxRunning: 1 } });
  await api.call('PauseLimitKey', { ...key, forMs: 2_000 });
  await api.call('PauseLimit', { name, forMs: 200 });
  await wait(random.between(200, 2_000));
  await api.call('ResetLimitKey', key);
  await api.call('ResetLimit', { name });
  await api.call('DeleteLimit', { name, force: true });
};

/** Lowers the backlog's budget, and fills it with delayed jobs that have large inputs. */
const exhaustBudget: Action = async (scene) => {
  const { api, wait } = scene;
  await api.call('SetBacklogBudget', { budgetBytes: BACKLOG_BUDGET_MIN_BYTES });
  for (let round = 0; round < 6; round += 1) {
    const stdin = Buffer.alloc(60_000, round);
    const job = { exec: { command: 'simulated', stdin }, delayMs: 1_500, lostAfterMs: 3_000, waitForWorker: true };
    await submit({ ...scene, jobIds: [] }, [job, job, job]);
  }
  await wait(1_000);
  await api.call('SetBacklogBudget', { budgetBytes: AMPLE_BUDGET_BYTES });
};

const registerNode: Action = async ({ api }) => {
  const node = { nodeId: 'r1', kind: 'NODE_KIND_REGISTRY', address: 'r1.invalid:7402', incarnation: 1 } as const;
  await api.call('RegisterNode', { node, ttlMs: 10_000 });
  await api.call('DeregisterNode', { nodeId: node.nodeId, incarnation: 1 });
};

export const OPERATOR_ACTIONS: readonly Action[] = [
  apply,
  apply,
  apply,
  useToken,
  drainWorker,
  drainWorker,
  pauseQueue,
  holdKey,
  useNamedLimit,
  exhaustBudget,
  registerNode,
  setNotification,
  (scene) => scene.api.call('SetQueue', { queue: scene.random.pick(QUEUES), settings: someQueueSettings(scene) }),
  ({ api, random }) => api.call('ResetQueue', { queue: random.pick(QUEUES) }),
  ({ api, random }) => api.call('RedriveQueue', { queue: random.pick(QUEUES), limit: 3 }),
  ({ api, random }) => api.call('RedriveNotification', { name: random.pick(NOTIFICATIONS) }),
  ({ api, random }) => api.call('DeleteNotification', { name: random.pick(NOTIFICATIONS) }),
  ({ api }) => api.call('SetAccess', { access: 'ACCESS_MODE_OPEN' }),
];

/** Undoes whatever creates jobs or keeps them from running. */
export async function cleanUp({ api, workerIds }: Scene): Promise<void> {
  await Promise.all([
    ...[...SCHEDULES, FREQUENT_PIPELINE].map((scheduleId) => api.call('DeleteSchedule', { scheduleId })),
    ...QUEUES.map((queue) => api.call('ResetQueue', { queue })),
    ...workerIds.map((workerId) =>
      api.call('SetWorkerScheduling', { workerId, scheduling: 'WORKER_SCHEDULING_ACTIVE' }),
    ),
    api.call('DeleteLimit', { name: NAMED_LIMIT, force: true }),
    api.call('SetBacklogBudget', { budgetBytes: AMPLE_BUDGET_BYTES }),
  ]);
}
