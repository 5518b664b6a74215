import assert from 'node:assert/strict';
import { join } from 'node:path';
import { until } from '@synod/e2e';
import { untilTrue } from '../../stalls/waiting.js';
import { Api } from '../api.js';
import { submit, submitMany } from '../large-state.js';
import { DAILY, handlerJob, UNSERVED } from '../specs.js';
import { backupDirectoryOf, JOINER, JOINERS, MEASURED } from '../testbed.js';
import { saveBackup } from './cluster.js';
import type { Calls } from './context.js';

/**
 * The calls between coordinators. From `JoinGroup` to `RemoveMember`, the cluster has three real members. The
 * benchmark repeats the second member's reads, so that each is measured alone.
 */
export const MEMBER_CALLS = {
  Greet: ({ send }) => send('a founded group', {}),

  JoinGroup: ({ api, cluster, meter }) =>
    meter.measure('two members join and catch up', async () => {
      for (const id of JOINERS) await cluster.joinCoordinator(id);
      await untilTrue('the new members to vote', async () => {
        const { group } = await api.call('Greet', {});
        return group?.members?.members.every(({ votes }) => votes) === true;
      });
    }),

  FetchSnapshot: async ({ send, api }) =>
    send('the whole state', { ...(await memberIdentity(api)), acceptsFragments: true }),

  async FetchHistory({ send, api }) {
    const { member } = await api.call('GetMemberStatus', {});
    await send('the whole history', {
      ...(await memberIdentity(api)),
      fromSlot: 1,
      throughSlot: member?.appliedSlot,
      acceptsFragments: true,
      acceptsRemovals: true,
    });
  },

  async FetchBackup({ send, api, cluster }) {
    const identity = await memberIdentity(api);
    const directory = backupDirectoryOf(cluster, MEASURED);
    const name = `20260101T000000Z-${identity.clusterId}.backup`;
    await saveBackup(api, join(directory, name));
    await send('the whole state', { ...identity, name });
  },

  WatchArchivedLogs: ({ api, meter }) => meter.measure('all logs, and a new one', () => archiveOutput(api)),

  async FetchArchivedLog({ send, api }) {
    const jobId = await archiveOutput(api);
    await send('a job with output', { ...(await memberIdentity(api)), jobId, attempt: 1 });
  },

  FetchWebhookRefusals: async ({ send, api }) =>
    send('without refusals', { ...(await memberIdentity(api)), scheduleId: DAILY }),

  FindStoreProbe: async ({ send, api }) =>
    send('an absent probe', { ...(await memberIdentity(api)), probe: '0'.repeat(32) }),

  async Exchange({ api, cluster, meter, sizes }) {
    await cluster.voters(MEASURED, ...JOINERS);
    await meter.measure('many jobs are replicated', () => submitMany(api, sizes.batchJobs, UNSERVED, 'backlog'));
  },

  async Forward({ api, cluster, meter, sizes, keep }) {
    await transferLead(api, MEASURED);
    const follower = keep(new Api(cluster.addressOf(JOINER)));
    await meter.measure('many jobs from a follower', () => submitMany(follower, sizes.batchJobs, UNSERVED, 'backlog'));
  },

  async TransferLeadership({ api, meter }) {
    await meter.measure('giving up the lead', () => transferLead(api, JOINER));
    await meter.measure('taking the lead', () => transferLead(api, MEASURED));
  },

  async RemoveMember({ send, cluster }) {
    for (const id of JOINERS) {
      const { wasMember } = await send('a follower', { id });
      assert.ok(wasMember, `${id} was no member`);
      await cluster.process(id).end('SIGKILL');
    }
  },
} satisfies Partial<Calls>;

/** Repeats the request, because a member refuses the lead for a while after a busy machine has delayed it. */
function transferLead(api: Api, targetId: string): Promise<unknown> {
  return until(`${targetId} to lead`, () => api.call('TransferLeadership', { targetId }));
}

/** Runs a job that prints, and returns its id when the archive offers the whole output. */
async function archiveOutput(api: Api): Promise<string> {
  const jobId = await submit(api, handlerJob('print', 'output'));
  await api.watch('WatchArchivedLogs', await memberIdentity(api), ({ logs }) =>
    logs.some((log) => log.jobId === jobId && log.complete),
  );
  return jobId;
}

/** The fields with which the second member names itself in a request. */
async function memberIdentity(api: Api) {
  const { group } = await api.call('Greet', {});
  const member = group?.members?.members.find(({ nodeId }) => nodeId === JOINER);
  assert.ok(group && member, `${JOINER} is no member`);
  return { clusterId: group.clusterId, groupId: group.groupId, nodeId: JOINER, storageId: member.storageId };
}
