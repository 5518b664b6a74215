import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { StateRecord } from '../model/rows/state-record.js';
import { LIMIT_COMMANDS } from '../model/commands/limit-commands.js';
import { isNotificationCommand } from '../model/commands/notification-commands.js';
import { COMMANDS, unstampedEnvelope } from '../model/commands/commands.js';
import type { CommandEnvelope } from '../model/commands/commands.js';
import type { JobsOptions } from '../model/records/options.js';
import { readOne, writeOne } from '../record-declarations/shape.js';
import { checkpointOf, recordsOf } from '../testing/checkpoint-replicas.spec-support.js';
import type { CheckedJobsStateMachine } from './state-machine.js';
import { createJobsStateMachine, restoreJobsStateMachine } from './state-machine.js';

// The README of `testdata` says where each log comes from. If a replay gives other hashes, the state machine's behaviour
// has changed. Such a change must be put behind a new feature level, or old and new replicas would diverge.

interface RecordedEntry {
  /** The entry's commands. Each `envelope` is the encoded command exactly as the log stores it. */
  readonly commands?: readonly { readonly stampMs: number; readonly envelope: string }[];
  /** Set instead of `commands` if the entry changes the group's members. */
  readonly members?: Parameters<CheckedJobsStateMachine['applyMembers']>[1];
  /** Set instead of `commands` if a restore or a recovery starts a new group. */
  readonly newGroup?: Parameters<CheckedJobsStateMachine['beginNewGroup']>;
  /** The state hash after the entry. It covers the replies too, because client sessions store them. */
  readonly stateHash: string;
}

interface RecordedLog {
  readonly options: Partial<JobsOptions>;
  readonly entries: readonly RecordedEntry[];
  /** The checkpoint that the same version wrote after `slot`. */
  readonly checkpoint?: { readonly slot: number; readonly records: readonly StateRecord[] };
}

const TESTDATA = join(__dirname, '..', '..', 'testdata');
const RELEASE_LOGS = readdirSync(TESTDATA).filter((file) => file.startsWith('recorded-log'));
const FUZZER_LOGS = readdirSync(join(TESTDATA, 'fuzzer-logs')).map((file) => `fuzzer-logs/${file}`);
const RESTARTS = 3;

function readLog(file: string): RecordedLog {
  const bytes = readFileSync(join(TESTDATA, file));
  return JSON.parse((file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()) as RecordedLog;
}

function commandsOf({ commands = [] }: RecordedEntry): readonly CommandEnvelope[] {
  return commands.map(({ stampMs, envelope }) => ({ ...readOne(unstampedEnvelope, JSON.parse(envelope)), stampMs }));
}

/** Applies the entries, and expects the recorded state hash after each. */
function expectSameHashes(machine: CheckedJobsStateMachine, entries: readonly RecordedEntry[]): void {
  const hashes = entries.map((entry) => {
    if (entry.newGroup !== undefined) machine.beginNewGroup(...entry.newGroup);
    else if (entry.members !== undefined) machine.applyMembers(machine.appliedSlot + 1, entry.members);
    else machine.apply(machine.appliedSlot + 1, commandsOf(entry));
    return machine.stateHash();
  });
  expect(hashes).toEqual(entries.map(({ stateHash }) => stateHash));
}

describe.each([...RELEASE_LOGS, ...FUZZER_LOGS])('the log %s', (file) => {
  it('replays to the state hashes that it had, on a replica that keeps restarting from its checkpoint', () => {
    const { options, entries } = readLog(file);
    const count = Math.ceil(entries.length / RESTARTS);
    let machine = createJobsStateMachine(options);
    for (let start = 0; start < entries.length; start += count) {
      expectSameHashes(machine, entries.slice(start, start + count));
      const checkpoint = recordsOf(checkpointOf(machine.records()));
      machine = restoreJobsStateMachine(options, machine.appliedSlot, checkpoint, machine.stateHash());
      machine.checkInvariants();
    }
  });

  it('is written today as it was then', () => {
    const { entries } = readLog(file);
    const texts = entries
      .flatMap(commandsOf)
      .map(({ stampMs: _, ...envelope }) => JSON.stringify(writeOne(unstampedEnvelope, envelope)));
    expect(texts).toEqual(entries.flatMap(({ commands = [] }) => commands.map(({ envelope }) => envelope)));
  });
});

it('a checkpoint of feature level 12 is restored, and the rest of its log replays to the same hashes', () => {
  const { options, entries, checkpoint } = readLog('recorded-log-level-12.json');
  const { slot, records } = checkpoint as NonNullable<RecordedLog['checkpoint']>;
  const restored = restoreJobsStateMachine(options, slot, records, entries[slot - 1]?.stateHash);
  restored.checkInvariants();
  expect(restored.featureLevel).toBe(12);
  expectSameHashes(restored, entries.slice(slot));
});

describe('the log of all basic commands', () => {
  const entries = readLog('recorded-log.json').entries.map(commandsOf);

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
      ...Object.keys(LIMIT_COMMANDS),
    ];
    const others = Object.keys(COMMANDS)
      .filter((type) => type !== 'setFeatureLevel' && !later.includes(type) && !isNotificationCommand({ type }))
      .sort();
    expect(typesOf(entries.slice(0, rise))).toEqual(others);
    expect(typesOf(entries.slice(rise + 1))).toEqual(others);
  });
});
