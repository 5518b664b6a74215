import { LIMIT_COMMANDS } from '../model/commands/limit-commands.js';
import { isNotificationCommand } from '../model/commands/notification-commands.js';
import { COMMANDS, unstampedEnvelope } from '../model/commands/commands.js';
import { writeOne } from '../record-declarations/shape.js';
import { checkpointOf, recordsOf } from '../testing/checkpoint-replicas.spec-support.js';
import { applyRecorded, commandsOf, readLog, RECORDED_LOGS } from '../testing/recorded-logs.spec-support.js';
import type { RecordedEntry, RecordedLog } from '../testing/recorded-logs.spec-support.js';
import type { CheckedJobsStateMachine } from './state-machine.js';
import { createJobsStateMachine, restoreJobsStateMachine } from './state-machine.js';

// The README of `testdata` says where each log comes from. If a replay gives other hashes, the state machine's behaviour
// has changed. Such a change must be put behind a new feature level, or old and new replicas would diverge.

const RESTARTS = 3;

/** Applies the entries, and expects the recorded state hash after each. */
function expectSameHashes(machine: CheckedJobsStateMachine, entries: readonly RecordedEntry[]): void {
  const hashes = entries.map((entry) => {
    applyRecorded(machine, entry);
    return machine.stateHash();
  });
  expect(hashes).toEqual(entries.map(({ stateHash }) => stateHash));
}

describe.each(RECORDED_LOGS)('the log %s', (file) => {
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
