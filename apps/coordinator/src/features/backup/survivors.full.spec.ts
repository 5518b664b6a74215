import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Slot } from '@synod/consensus';
import { decodeCommands, encodeCommand } from '@synod/contracts';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import { systemClock, systemTimers } from '@synod/observability';
import { newMachine } from '../../kernel/replica/replication.js';
import { restoreModules } from '../../kernel/snapshots/catch-up.js';
import { recoverState } from '../../kernel/state/load-state.js';
import { ReplicatedState } from '../../kernel/state/replicated-state.js';
import { closeDurable, openDurable } from '../../kernel/storage/data-directory.js';
import type { DurableOptions } from '../../kernel/storage/data-directory.js';
import { aSpec, ballot, quiet } from '../../testing/basics.spec-support.js';
import { recoverGroup } from './recover-group.js';
import { seedGroup } from './restore-backup.js';
import { filesOf } from './stopped-members.spec-support.js';

const time = { clock: systemClock, timers: systemTimers };
const IDS = ['c1', 'c2', 'c3', 'c4', 'c5'];

/** An accepted log entry that submits one job to `queue`. `round` is the round of its ballot. */
interface Accepted {
  readonly slot: Slot;
  readonly queue: string;
  readonly round?: number;
}

function entryOf({ slot, queue, round = 1 }: Accepted) {
  const origin = { nodeId: 'c5', incarnation: 1, sequence: slot, acknowledgedBelow: 1 };
  const body = { type: 'submitJobs', specs: [aSpec({ queue })], idempotencyKey: '' } as const;
  const envelope = { groupId: 0, version: 1, stampMs: 1, principal: '', traceContext: '', origin, body };
  return { slot, ballot: ballot(round), entry: { kind: 'commands' as const, commands: [encodeCommand(envelope)] } };
}

describe('recovery of a group of five with several survivors', () => {
  let root: string;
  /** A server that stands in for the members that were lost. It closes every connection at once. */
  let gone: Server;

  beforeAll(async () => {
    gone = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => gone.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => new Promise((resolve) => gone.close(resolve)));

  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'synod-survivors-'))));
  afterEach(() => rmSync(root, { recursive: true }));

  const optionsOf = (id: string, clusterId = 'synod-a'): DurableOptions => {
    const address = `127.0.0.1:${(gone.address() as AddressInfo).port}`;
    const initialMembers = IDS.map((member) => ({ id: member, address, storageId: `disk-${member}` }));
    const own = { formatVersion: 1, groupId: 0, nodeId: id, storageId: `disk-${id}` };
    const identityIfNew = { ...own, clusterId, initialMembers };
    return { directory: join(root, id), id, address, clusterName: 'synod', initialMembers: undefined, identityIfNew };
  };

  /**
   * Creates the data directory of a stopped member whose log holds the `accepted` entries. `chosenThrough` is the last
   * slot that the member knew a quorum had agreed on.
   */
  const member = async (id: string, accepted: readonly Accepted[], chosenThrough = 0, clusterId?: string) => {
    const durable = await openDurable(optionsOf(id, clusterId), { ...time, logger: quiet });
    await durable.log.append([
      ...accepted.map((each) => ({ kind: 'accepted' as const, accepted: entryOf(each) })),
      { kind: 'chosenThrough', slot: chosenThrough, isAwaited: true },
    ]);
    await closeDurable(durable);
    return join(root, id);
  };

  /** Recovers the member, and returns the queues of the new group's jobs in slot order. */
  const recover = async (id: string, survivors: readonly string[], acceptLoss = false): Promise<readonly string[]> => {
    const modules = {
      ...time,
      logger: quiet,
      featureLevel: MAX_FEATURE_LEVEL,
      security: { insecure: true } as never,
      print: jest.fn(),
    };
    const { identityIfNew: _, ...options } = optionsOf(id);
    const durable = await recoverGroup({ ...options, survivors, acceptLoss }, modules);
    const state = new ReplicatedState(newMachine(MAX_FEATURE_LEVEL, durable.log.identity.base), decodeCommands);
    const written = () => durable.history.written();
    const restoring = restoreModules(systemClock, MAX_FEATURE_LEVEL);
    await recoverState({
      restoring,
      log: durable.log,
      checkpoint: durable.checkpoint,
      checkpointed: durable.checkpointed,
      state,
      written,
      logger: quiet,
    });
    await closeDurable(durable);
    return state.view
      .listJobs({ states: [], queue: '' }, undefined, 100)
      .map(({ spec }) => spec.queue)
      .reverse();
  };

  /** Flips a bit in every occurrence of `text` in the log's first segment. */
  const damage = (directory: string, text: string): void => {
    const file = join(directory, 'log', 'segments', '000000000001.segment');
    const bytes = readFileSync(file);
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1))
      bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    writeFileSync(file, bytes);
  };

  const [first, second, third] = ['first', 'second', 'third'].map((queue, index) => ({ slot: index + 1, queue })) as [
    Accepted,
    Accepted,
    Accepted,
  ];

  it('keeps an acknowledged job that only the second survivor has, and leaves that directory unchanged', async () => {
    await member('c1', [first], 1);
    const other = await member('c2', [first, second, third], 1);
    const before = filesOf(other);
    expect(await recover('c1', [other])).toEqual(['first', 'second', 'third']);
    expect(filesOf(other)).toEqual(before);
    expect(readdirSync(join(root, 'c1')).filter((name) => name.startsWith('survivors'))).toEqual([]);
  });

  it('keeps the higher ballot for each slot, and entries that another survivor knows to be chosen', async () => {
    await member('c1', [first, { ...second, queue: 'older' }, { ...third, round: 3 }]);
    const others = [
      await member('c2', [first, { ...second, round: 2 }, { ...third, queue: 'older', round: 2 }]),
      await member('c3', [first, { ...second, round: 2 }, { ...third, round: 3 }, { slot: 4, queue: 'fourth' }], 4),
    ];
    expect(await recover('c1', others.slice(0, 1))).toEqual(['first', 'second', 'third']);
    rmSync(join(root, 'c1'), { recursive: true });
    await member('c1', [first]);
    expect(await recover('c1', others)).toEqual(['first', 'second', 'third', 'fourth']);
  });

  it('says which member to recover if another survivor is too far ahead, and that works', async () => {
    const behind = await member('c1', [first], 1);
    const options = optionsOf('c2');
    const durable = await openDurable(options, { ...time, logger: quiet });
    await seedGroup(durable, newMachine(MAX_FEATURE_LEVEL));
    await durable.log.append([{ kind: 'trimmed', throughSlot: 1 }]);
    await closeDurable(durable);
    const ahead = options.directory;
    const fresh = await member('c3', []);
    await expect(recover('c3', [ahead])).rejects.toThrow(
      `recover c2 instead, with --id c2 --data ${ahead} --survivor ${fresh}`,
    );
    expect(await recover('c2', [behind, fresh])).toEqual([]);
  });

  it('refuses unusable survivors, and leaves the member as it was', async () => {
    const own = await member('c1', [first], 1);
    const good = await member('c2', [first]);
    const foreign = await member('c3', [first], 0, 'synod-b');
    const blank = await member('c4', [first]);
    writeFileSync(join(blank, 'log', 'segments', '000000000001.segment'), '');
    const copy = join(root, 'copy');
    cpSync(good, copy, { recursive: true });
    for (const [survivors, reason] of [
      [[foreign], /belongs to cluster synod-b/],
      [[good, copy], /belongs to member c2, which was already given/],
      [[own], /belongs to member c1, which was already given/],
      [[join(root, 'none')], /belongs to no member/],
      [[blank], /can't be read \(no segment has a commit/],
    ] as const) {
      await expect(recover('c1', survivors)).rejects.toThrow(reason);
    }
    const running = await openDurable(optionsOf('c2'), { ...time, logger: quiet });
    await expect(recover('c1', [good])).rejects.toThrow(/is in use by process \d+: stop that first/);
    await closeDurable(running);
    expect(await recover('c1', [good])).toEqual(['first']);
  });

  it('refuses to skip unreadable entries unless the loss is accepted', async () => {
    const own = await member('c1', [first, second], 1);
    const other = await member('c2', [first, second, third], 1);
    damage(own, 'second');
    await expect(recover('c1', [])).rejects.toThrow(`1 of the log entries that ${own} has accepted can't be read`);
    damage(other, 'third');
    await expect(recover('c1', [other])).rejects.toMatchObject({ facts: { option: 'accept-loss' } });
    expect(await recover('c1', [other], true)).toEqual(['first', 'second']);
  });

  it('needs no --accept-loss if another survivor has the damaged entry as chosen', async () => {
    damage(await member('c1', [first, second], 1), 'second');
    const other = await member('c2', [first, second], 2);
    expect(await recover('c1', [other])).toEqual(['first', 'second']);
  });
});
