import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StateRecord } from '../model/rows/state-record.js';
import { isNotificationCommand } from '../model/commands/notification-commands.js';
import { COMMANDS, unstampedEnvelope } from '../model/commands/commands.js';
import type { CommandEnvelope } from '../model/commands/commands.js';
import type { JobsOptions } from '../model/records/options.js';
import { readOne, writeOne } from '../record-declarations/shape.js';
import type { CheckedJobsStateMachine } from './state-machine.js';
import { createJobsStateMachine, restoreJobsStateMachine } from './state-machine.js';

interface RecordedLog {
  readonly options: Partial<JobsOptions>;
  readonly entries: readonly {
    /** The entry's commands. Each `envelope` is the encoded command exactly as the log stores it. */
    readonly commands: readonly { readonly stampMs: number; readonly envelope: string }[];
    /** State hash after the entry. */
    readonly stateHash: string;
  }[];
  /** The checkpoint that the same version wrote after `slot`. */
  readonly checkpoint?: { readonly slot: number; readonly records: readonly StateRecord[] };
}

/**
 * Reads a recorded log, with the state hash after each entry. If replaying it gives other hashes, the state machine's
 * behaviour has changed. Such a change must be put behind a new feature level, or old and new replicas would diverge.
 */
function readLog(file: string) {
  const recorded = JSON.parse(readFileSync(join(__dirname, '..', '..', 'testdata', file), 'utf8')) as RecordedLog;
  const hashes = recorded.entries.map(({ stateHash }) => stateHash);
  const entries = recorded.entries.map(({ commands }) =>
    commands.map(({ stampMs, envelope }): CommandEnvelope => {
      return { ...readOne(unstampedEnvelope, JSON.parse(envelope)), stampMs };
    }),
  );
  return { recorded, options: recorded.options, hashes, entries };
}

/** Applies the entries above the machine's slot; returns the hash after each. */
function replay(machine: CheckedJobsStateMachine, entries: readonly (readonly CommandEnvelope[])[]): readonly string[] {
  return entries.slice(machine.appliedSlot).map((commands) => {
    machine.apply(machine.appliedSlot + 1, commands);
    return machine.stateHash();
  });
}

describe.each([
  ['a log of all basic commands', 'recorded-log.json', 5],
  // The first 0.2 release computed the hashes of this log, which submits, cancels, changes and retries workflows and
  // arrays.
  ['a log of workflows at feature level 9', 'recorded-log-0.2.json', 40],
  // Commit fc2a7088 computed the hashes of this random log, in which every type of command is accepted.
  ['a log of all commands at feature level 12', 'recorded-log-level-12.json', 40],
  // Commit 9ffd00ed computed the hashes of this log, in which changes and lost workers exceed the budget of level 14.
  ['a crowded log at feature level 13', 'recorded-log-level-13.json', 40],
  // Commit 4b0fa33f computed the hashes of this random log, which has messages, restarts and clean-ups.
  ['a log of durable steps at feature level 14', 'recorded-log-level-14.json', 100],
  // Commit 2cca7651 computed the hashes of this random log, which has unique keys, messages and clean-ups.
  ['a log of durable steps at feature level 15', 'recorded-log-level-15.json', 100],
  // Commit 6751f4b7 computed the hashes of this random log, which has reserved keys, keep policies and clean-ups.
  ['a log of reserved keys and keep policies at feature level 16', 'recorded-log-level-16.json', 100],
  // Commit d3a57091 computed the hashes of this random log, in which jobs wait after repeated losses.
  ['a log of repeated losses at feature level 17', 'recorded-log-level-17.json', 100],
  // Commit bb69ad56 computed the hashes of this random log, which has races, nested workflows, settings of limit keys,
  // and writes with an identity.
  ['a log of races, nested workflows and limit keys at feature level 18', 'recorded-log-level-18.json', 100],
])('%s', (_name, file, checkpointEverySlots) => {
  const { recorded, options, hashes, entries } = readLog(file);

  it('replays to the state hashes that it had', () => {
    const machine = createJobsStateMachine(options);
    expect(replay(machine, entries)).toEqual(hashes);
    machine.checkInvariants();
  });

  it('replays to the same hashes from its checkpoints', () => {
    const machine = createJobsStateMachine(options);
    for (const [at, commands] of entries.entries()) {
      machine.apply(at + 1, commands);
      if (at % checkpointEverySlots !== 0) continue;
      const checkpoint = JSON.parse(JSON.stringify([...machine.records()])) as ReturnType<typeof machine.takeChanges>;
      const restored = restoreJobsStateMachine(options, at + 1, checkpoint, hashes[at]);
      restored.checkInvariants();
      expect(replay(restored, entries)).toEqual(hashes.slice(at + 1));
    }
  });

  it('is written today as it was then', () => {
    const texts = entries
      .flat()
      .map(({ stampMs: _, ...envelope }) => JSON.stringify(writeOne(unstampedEnvelope, envelope)));
    expect(texts).toEqual(recorded.entries.flatMap(({ commands }) => commands.map(({ envelope }) => envelope)));
  });
});

it('a checkpoint of feature level 12 is restored, and the rest of its log replays to the same hashes', () => {
  const { recorded, options, hashes, entries } = readLog('recorded-log-level-12.json');
  const { slot, records } = recorded.checkpoint as NonNullable<RecordedLog['checkpoint']>;
  const restored = restoreJobsStateMachine(options, slot, records, hashes[slot - 1]);
  restored.checkInvariants();
  expect(restored.featureLevel).toBe(12);
  expect(replay(restored, entries)).toEqual(hashes.slice(slot));
});

describe('the log of all basic commands', () => {
  const { entries } = readLog('recorded-log.json');

  it('holds commands of every type that a running group has, at level 3 and at level 4', () => {
    const rise = entries.findIndex((commands) => commands.some(({ body }) => body.type === 'setFeatureLevel'));
    const typesOf = (part: typeof entries): string[] => [...new Set(part.flat().map(({ body }) => body.type))].sort();
    const later = [
      'stageJobs',
      'release',
      'resetTime',
      'sendMessage',
      'setValueStore',
      'beginValueUpload',
      'renewValueUpload',
      'abortValueUpload',
      'reviseAdoption',
      'setSso',
      'startSession',
      'renewSession',
      'revokeSessions',
      'addPods',
      'claimPod',
      'notePods',
      'commitValue',
      'commitValues',
      'signalJob',
      'signalHandler',
      'setWorkerHolds',
      'setBacklogBudget',
      'setMemoryLimits',
      'deleteJob',
      'confirmPurge',
      'forgetDeletions',
      'setAccess',
      'createToken',
      'revokeToken',
      'noteRequest',
      'fenceWrite',
      'deliverWebhook',
      'recordRefusedDeliveries',
      'setSecret',
      'deleteSecret',
      'rekeySecret',
      'writeJournal',
      'setWorkdays',
      'deleteWorkdays',
      'stageBundle',
      'commitBundle',
      'setQueueKey',
      'pauseQueueKey',
      'resetQueueKey',
    ];
    const others = Object.keys(COMMANDS)
      .filter((type) => type !== 'setFeatureLevel' && !later.includes(type) && !isNotificationCommand({ type }))
      .sort();
    expect(typesOf(entries.slice(0, rise))).toEqual(others);
    expect(typesOf(entries.slice(rise + 1))).toEqual(others);
  });
});
