// Reads the logs that released versions wrote. The README of `testdata` says where each comes from.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { unstampedEnvelope } from '../model/commands/commands.js';
import type { CommandEnvelope } from '../model/commands/commands.js';
import type { JobsOptions } from '../model/records/options.js';
import type { StateRecord } from '../model/rows/state-record.js';
import { readOne } from '../record-declarations/shape.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';

export interface RecordedEntry {
  /** The entry's commands. Each `envelope` is the encoded command exactly as the log stores it. */
  readonly commands?: readonly { readonly stampMs: number; readonly envelope: string }[];
  /** Set instead of `commands` if the entry changes the group's members. */
  readonly members?: Parameters<CheckedJobsStateMachine['applyMembers']>[1];
  /** Set instead of `commands` if a restore or a recovery starts a new group. */
  readonly newGroup?: Parameters<CheckedJobsStateMachine['beginNewGroup']>;
  /** The state hash after the entry. It covers the replies too, because client sessions store them. */
  readonly stateHash: string;
}

export interface RecordedLog {
  readonly options: Partial<JobsOptions>;
  readonly entries: readonly RecordedEntry[];
  /** The checkpoint that the same version wrote after `slot`. */
  readonly checkpoint?: { readonly slot: number; readonly records: readonly StateRecord[] };
}

const TESTDATA = join(__dirname, '..', '..', 'testdata');

/** The paths of all recorded logs, relative to `testdata`. */
export const RECORDED_LOGS: readonly string[] = [
  ...readdirSync(TESTDATA).filter((file) => file.startsWith('recorded-log')),
  ...readdirSync(join(TESTDATA, 'fuzzer-logs')).map((file) => `fuzzer-logs/${file}`),
];

export function readLog(file: string): RecordedLog {
  const bytes = readFileSync(join(TESTDATA, file));
  return JSON.parse((file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()) as RecordedLog;
}

export function commandsOf({ commands = [] }: RecordedEntry): readonly CommandEnvelope[] {
  return commands.map(({ stampMs, envelope }) => ({ ...readOne(unstampedEnvelope, JSON.parse(envelope)), stampMs }));
}

export function applyRecorded(machine: CheckedJobsStateMachine, entry: RecordedEntry): void {
  if (entry.newGroup !== undefined) machine.beginNewGroup(...entry.newGroup);
  else if (entry.members !== undefined) machine.applyMembers(machine.appliedSlot + 1, entry.members);
  else machine.apply(machine.appliedSlot + 1, commandsOf(entry));
}
