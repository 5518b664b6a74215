import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { untilTrue } from '../../stalls/waiting.js';
import { Api } from '../api.js';
import { BACKUP_KEY, RESTORED } from '../testbed.js';
import type { Calls } from './context.js';

/** The calls of ClusterService that need no second member. */
export const CLUSTER_CALLS = {
  GetClusterStatus: ({ send }) => send('in full', {}),
  GetMemberStatus: ({ send }) => send('in full', {}),
  SetBacklogBudget: ({ send }) => send('1 GiB', { budgetBytes: 2 ** 30 }),
  ResetTime: ({ send }) => send('with correct clocks', {}),
  GetStamp: ({ send }) => send('at the newest feature level', {}),
  InviteMember: ({ send }) => send('a coordinator', {}),
  MakeBackup: ({ send }) => send('encrypted', { key: BACKUP_KEY }),

  async ReleaseCluster({ api, cluster, meter, keep }) {
    const file = join(cluster.directory, 'restored.backup');
    await saveBackup(api, file);
    const coordinator = await cluster.startMember(RESTORED, ['--restore', file]);
    keep({ stop: async () => void (await coordinator.end('SIGKILL')) });
    const restored = keep(new Api(cluster.addressOf(RESTORED)));
    const plan = await meter.measure('a dry run', () => restored.call('ReleaseCluster', { dryRun: true }), RESTORED);
    assert.ok(plan.wasHeld, 'the restored cluster was not held');
    await untilTrue('the old leases to end', () => Promise.resolve(Date.now() > Number(plan.notBeforeMs)));
    await meter.measure('a restored cluster', () => restored.call('ReleaseCluster', {}), RESTORED);
  },
} satisfies Partial<Calls>;

export async function saveBackup(api: Api, file: string): Promise<void> {
  const chunks = await api.start('MakeBackup', { key: BACKUP_KEY }).readAll();
  await writeFile(
    file,
    chunks.map(({ data }) => data),
  );
}
