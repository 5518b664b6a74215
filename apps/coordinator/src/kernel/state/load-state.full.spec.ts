import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LogWrite } from '@synod/consensus';
import { ContractError, decodeCommands, encodeStateChange } from '@synod/contracts';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import { systemClock, systemTimers } from '@synod/observability';
import { quiet } from '../../testing/basics.spec-support.js';
import { newMachine } from '../replica/replication.js';
import { restoreModules } from '../snapshots/catch-up.js';
import { closeDurable, openDurable } from '../storage/data-directory.js';
import type { Durable } from '../storage/data-directory.js';
import { recoverState } from './load-state.js';
import { replaceCheckpoint } from './replace-checkpoint.js';
import { ReplicatedState } from './replicated-state.js';
import type { RestoreModules } from './restore-state.js';

const BASE = 1_000;
const LAST_SLOT = BASE + 5;
const BALLOT = { round: 1, priority: 0, nodeId: 'c1' };
const CORRECT = restoreModules(systemClock, MAX_FEATURE_LEVEL);
/** A version of the program that refuses an intact checkpoint. */
const FAULTY: RestoreModules = {
  ...CORRECT,
  decode: () => {
    throw new ContractError({ code: 'damagedRecord' }, 'a list is too long');
  },
};

describe('loading the state from a data directory', () => {
  let directory: string;
  let durable: Durable;

  const open = async (): Promise<void> => {
    const address = '127.0.0.1:1';
    const identityIfNew = {
      formatVersion: 1,
      clusterId: 'k1',
      groupId: 0,
      nodeId: 'c1',
      storageId: 'disk',
      initialMembers: [{ id: 'c1', address }],
      base: BASE,
    };
    durable = await openDurable(
      { directory, id: 'c1', address, clusterName: 'k', initialMembers: undefined, identityIfNew },
      { clock: systemClock, timers: systemTimers, logger: quiet },
    );
  };

  const restart = async (restoring: RestoreModules): Promise<ReplicatedState> => {
    await closeDurable(durable);
    await open();
    const state = new ReplicatedState(newMachine(MAX_FEATURE_LEVEL, BASE), decodeCommands);
    const { log, checkpoint } = durable;
    await recoverState({ log, checkpoint, state, restoring, logger: quiet, written: () => Promise.resolve() });
    return state;
  };

  const setAside = (): readonly string[] =>
    readdirSync(join(directory, 'image')).filter((name) => name.startsWith('data.mdb.'));
  const trimLog = (): Promise<void> => durable.log.append([{ kind: 'trimmed', throughSlot: LAST_SLOT - 1 }]);

  /** Writes the checkpoint that earlier versions wrote when they were stopped with an empty state. */
  const writeEmptyCheckpoint = async (): Promise<void> => {
    await replaceCheckpoint(durable.checkpoint, newMachine(MAX_FEATURE_LEVEL, BASE));
  };

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'synod-load-state-'));
    await open();
    durable.log.recover(BASE);
    const entries = Array.from({ length: LAST_SLOT - BASE }, (_, index): LogWrite => ({
      kind: 'accepted',
      accepted: { slot: BASE + 1 + index, ballot: BALLOT, entry: { kind: 'noop' } },
    }));
    await durable.log.append([
      { kind: 'promised', ballot: BALLOT },
      ...entries,
      { kind: 'chosenThrough', slot: LAST_SLOT, isAwaited: true },
    ]);
    const { machine } = await restart(CORRECT);
    await replaceCheckpoint(durable.checkpoint, machine);
  });

  afterEach(async () => {
    await closeDurable(durable);
    rmSync(directory, { recursive: true });
  });

  it('a corrected version gets the state from the checkpoint that a faulty one refused at every restart', async () => {
    await trimLog();
    for (let start = 0; start < 3; start += 1) {
      expect((await restart(FAULTY)).appliedSlot).toBe(BASE);
      expect(setAside()).toEqual(['data.mdb.damaged']);
    }
    expect((await restart(CORRECT)).appliedSlot).toBe(LAST_SLOT);
    expect(setAside()).toEqual([]);
    expect((await restart(CORRECT)).appliedSlot).toBe(LAST_SLOT);
  });

  it('a checkpoint of the empty state neither deletes nor hides the one that is set aside', async () => {
    await trimLog();
    await restart(FAULTY);
    await writeEmptyCheckpoint();
    await restart(FAULTY);
    expect(setAside()).toEqual(['data.mdb.damaged']);
    expect((await restart(CORRECT)).appliedSlot).toBe(LAST_SLOT);
  });

  it('a refused checkpoint is kept until the state that was rebuilt from the log is on the disk', async () => {
    const { machine } = await restart(FAULTY);
    expect([machine.appliedSlot, setAside()]).toEqual([LAST_SLOT, ['data.mdb.damaged']]);
    const changes = machine.takeChanges().map(encodeStateChange);
    await durable.checkpoint.write({ slot: LAST_SLOT, stateHash: machine.stateHash(), changes });
    expect(setAside()).toEqual([]);
  });

  it('the checkpoint of a state that differed from the majority’s is kept, and not loaded again', async () => {
    await trimLog();
    await durable.checkpoint.discard('differing');
    expect((await restart(CORRECT)).appliedSlot).toBe(BASE);
    expect(setAside()).toEqual(['data.mdb.differing']);
  });

  it('a member that waits for a snapshot has nothing to write to a checkpoint when it stops', async () => {
    await trimLog();
    expect((await restart(FAULTY)).machine.changedCount).toBe(0);
  });

  it('a member starts from the checkpoint of the empty state that an earlier version wrote when it stopped', async () => {
    await trimLog();
    await writeEmptyCheckpoint();
    const { machine } = await restart(CORRECT);
    expect([machine.appliedSlot, machine.changedCount]).toEqual([BASE, 0]);
  });
});
