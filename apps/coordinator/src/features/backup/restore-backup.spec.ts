import { createReadStream, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import { systemClock, systemTimers } from '@synod/observability';
import { restoreModules } from '../../kernel/snapshots/catch-up.js';
import { loadCheckpoint } from '../../kernel/state/load-state.js';
import { closeDurable } from '../../kernel/storage/data-directory.js';
import type { Durable } from '../../kernel/storage/data-directory.js';
import { openMember } from '../../open-member.js';
import type { OpenMemberOptions } from '../../open-member.js';
import { aSpec, quiet, TestState } from '../../testing/basics.spec-support.js';
import { backupFile, backupParts, replacing } from './backups.spec-support.js';

const RELEASED_BACKUP = join(__dirname, '../../../testdata/level-12.backup');

let folder: string;
let durable: Durable | undefined;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'synod-restore-'));
});

afterEach(async () => {
  if (durable !== undefined) await closeDurable(durable);
  durable = undefined;
  rmSync(folder, { recursive: true });
});

async function restore(backup: AsyncIterable<Buffer>): Promise<Durable> {
  const file = join(folder, 'synod.backup');
  await writeFile(file, backup);
  durable = await openMember({
    directory: join(folder, 'data'),
    id: 'c1',
    address: '127.0.0.1:1',
    clusterName: 'test',
    restore: file,
    access: 'open',
    featureLevel: MAX_FEATURE_LEVEL,
    clock: systemClock,
    timers: systemTimers,
    logger: quiet,
  } as OpenMemberOptions);
  return durable;
}

describe('restoring a backup', () => {
  it.each([
    ['this version', () => backupFile(backupParts())],
    ['a released version', () => createReadStream(RELEASED_BACKUP)],
  ])('a backup of %s leaves a checkpoint from which a restart loads the same held state', async (_, backup) => {
    const { checkpoint, checkpointed, log } = await restore(backup());
    const { base = 0 } = log.identity;
    const modules = { ...restoreModules(systemClock, MAX_FEATURE_LEVEL), logger: quiet };
    const loaded = await loadCheckpoint(checkpoint, base, modules);
    expect(loaded?.appliedSlot).toBe(base + 1);
    expect(loaded?.stateHash()).toBe(checkpointed?.stateHash());
    expect(loaded?.hold).toBeDefined();
    const { waiting = 0, ready = 0, assigned = 0, running = 0 } = loaded?.counts() ?? {};
    expect(waiting + ready + assigned + running).toBe(3);
  });

  it('a backup keeps the descriptions of a schedule and of its job', async () => {
    const state = new TestState();
    const job = aSpec({ description: '加载' });
    const rules = { timing: 'onRequest', overlap: 'skip', catchUp: 'latest', catchUpWindowMs: 0, jitterMs: 0 } as const;
    const spec = { ...rules, job, description: '每晚汇总\n' };
    state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    state.apply({ type: 'setSchedule', scheduleId: 'sales', spec, paused: false });
    const { checkpoint, log } = await restore(backupFile(backupParts(undefined, state)));
    const modules = { ...restoreModules(systemClock, MAX_FEATURE_LEVEL), logger: quiet };
    const loaded = await loadCheckpoint(checkpoint, log.identity.base ?? 0, modules);
    expect(loaded?.schedule('sales')?.spec).toEqual(spec);
  });

  it.each([
    ['another state than its header names', backupParts(replacing('reports', 'exports'))],
    ['one record twice', backupParts((records) => [...records.slice(1), ...records.slice(-1)])],
  ])('leaves no checkpoint if the backup holds %s', async (_, parts) => {
    await expect(restore(backupFile(parts))).rejects.toMatchObject({
      facts: { code: 'invalidValue', option: 'restore' },
    });
    expect(existsSync(join(folder, 'data', 'image'))).toBe(false);
  });
});
