import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeCommand, encodeCommands } from '@synod/contracts';
import type { Command } from '@synod/jobs';
import { closeDurable, openDurable } from '../../../kernel/storage/data-directory.js';
import { aFinishedJob, aSpec } from '../../../testing/basics.spec-support.js';
import {
  encoded,
  entryOf,
  filesOf,
  memberOptions,
  REAL_MODULES,
  writeMember,
} from '../stopped-members.spec-support.js';
import { inspectLog } from './inspect-log.js';

const SECRET = 'hunter2';

describe('inspecting the log of a stopped member', () => {
  let root: string;
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'synod-inspect-'))));
  afterEach(() => rmSync(root, { recursive: true }));

  const inspect = (slot?: number) => inspectLog(join(root, 'c1'), slot, mkdtempSync(join(root, 'scratch-')));

  it('lists the latest entries, also those that cannot be decoded, and changes no file', async () => {
    const noops = Array.from({ length: 30 }, () => ({ kind: 'noop' }) as const);
    const last = entryOf({ type: 'cancelJob', jobId: 'j1', reason: '' }, Buffer.from([2]));
    const directory = await writeMember(memberOptions(root, 'c1'), [...noops, undefined, last], 30);
    const before = filesOf(directory);
    const log = await inspect();
    expect(log).toMatchObject({ coordinatorId: 'c1', firstSlot: 1, lastSlot: 32, chosenThroughSlot: 30 });
    expect(log.entries).toHaveLength(20);
    expect(log.entries.slice(-2)).toMatchObject([
      { slot: 31, kind: 'missing' },
      {
        slot: 32,
        commands: [{ type: 'cancelJob', target: 'job j1', caller: 'coordinator c2' }, { type: 'undecodable' }],
      },
    ]);
    expect(filesOf(directory)).toEqual(before);
  });

  it('lists each of several joined commands', async () => {
    const submissions = ['a', 'b'].map((queue) =>
      decodeCommand(encoded({ type: 'submitJobs', specs: [aSpec({ queue })], idempotencyKey: '' })),
    );
    await writeMember(memberOptions(root, 'c1'), [entryOf(encodeCommands(submissions))]);
    expect((await inspect(1)).entries).toMatchObject([
      { commandCount: 2, commands: [{ target: '1 job in queue a' }, { target: '1 job in queue b' }] },
    ]);
  });

  it('masks secret values, token hashes, keys, the URLs of receivers and the files of bundles', async () => {
    const exec = { kind: 'exec', command: 'visible', args: [], cwd: '', stdin: '', user: '' } as const;
    const job = aSpec({ task: { ...exec, env: { PASSWORD: SECRET }, secretEnv: ['PASSWORD'] } });
    const rules = { timing: '', overlap: 'skip', catchUp: 'latest', catchUpWindowMs: 0, jitterMs: 0 } as const;
    const filter = { on: [], queue: '', schedule: '', labels: {} };
    const notification = { ...filter, to: [`https://chat.example/${SECRET}`], signingKey: SECRET };
    const commands: Command[] = [
      { type: 'submitJobs', specs: [job], idempotencyKey: '' },
      { type: 'stageJobs', stagingId: 's', specs: [job] },
      { type: 'retryJob', jobId: 'j', ifRevision: undefined, ended: aFinishedJob(1, { spec: job }), corrected: job },
      {
        type: 'setSchedule',
        scheduleId: 's',
        paused: false,
        spec: { ...rules, job, webhook: { verify: 'token', key: SECRET } },
      },
      { type: 'setNotification', name: 'n', keepsKey: false, notification },
      {
        type: 'createToken',
        token: { tokenId: 't', name: '', hash: SECRET, role: 'admin', queues: [], expiresAtMs: 1 },
      },
      { type: 'stageBundle', archiveId: 'a', offset: 0, data: SECRET, sha256: '', sizeBytes: 1, budgetBytes: 1 },
    ];
    await writeMember(memberOptions(root, 'c1'), [entryOf(...commands)]);
    const shown = JSON.stringify(await inspect(1));
    expect(shown.match(/"visible"/g)).toHaveLength(5);
    expect(shown).not.toContain(SECRET);
  });

  it('shows every command of a huge entry in bounded space, and says what it cuts', async () => {
    const specs = Array.from({ length: 100 }, (_, index) =>
      aSpec({ task: { kind: 'handler', handler: 'h', payload: String(index).padEnd(1_000, 'x') } }),
    );
    const commands = Array.from({ length: 40 }, (): Command => ({ type: 'submitJobs', specs, idempotencyKey: '' }));
    await writeMember(memberOptions(root, 'c1'), [entryOf(...commands)]);
    const log = await inspect(1);
    const shown = JSON.stringify(log);
    expect(log.entries[0]?.commands).toHaveLength(40);
    expect(shown.length).toBeLessThan(300_000);
    expect(shown).toMatch(/… \(1000 characters\).*… \(\d+ more\)/);
  });

  it('refuses a directory without a log, a slot that the log lacks, and a running member', async () => {
    await expect(inspect()).rejects.toThrow("is not a coordinator's data directory");
    await writeMember(memberOptions(root, 'c1'), [{ kind: 'noop' }]);
    await expect(inspect(2)).rejects.toThrow('has slots 1 to 1');
    const running = await openDurable(memberOptions(root, 'c1'), REAL_MODULES);
    await expect(inspect()).rejects.toThrow(/is in use by process \d+: stop that first/);
    await closeDurable(running);
  });
});
