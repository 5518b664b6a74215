import { existsSync } from 'node:fs';
import type { Clock, Logger, Timers } from '@synod/base';
import type { AttemptDirectory } from '../storage/data-directory.js';
import { writeJsonFile } from '../storage/data-directory.js';
import type { StartOrder } from '../guard/guard-protocol.js';
import { ProcessSnapshot, sessionOf, type FamilyMember, type FamilyTraits } from './process-family.js';
import { processIdentity, signalGroup, type ProcessIdentity } from '../platform/process-table.js';
import type { Cgroups, Containment } from '../resources/cgroups.js';
import type { FifoPool } from '../output/fifo-pool.js';
import { launch, type Launched, type LaunchRefused } from './launch.js';
import { keepOutput, type OutputLimits, type OutputLoss } from '../output/output-file.js';
import type { LeftResult } from './result-files.js';

/** Signals to process groups, and who of an attempt lives. Zombies don't. */
export interface ProcessSignals {
  /** False when the group is gone. */
  signal(group: number, signal: NodeJS.Signals | 0): boolean;
  /** All that the attempt started, wherever they went. */
  familyOf(family: FamilyTraits): readonly FamilyMember[];
  /** Those in the session that the command leads or led. `isYoung`: since a moment ago. */
  sessionOf(leader: number, isYoung: boolean): readonly FamilyMember[];
}

/** The first process of an attempt, as its guard sees it. */
export interface StartedProcess {
  readonly kind: 'launched';
  readonly pid: number;
  /** All that it starts, if the host keeps that together. */
  readonly contained?: Containment | undefined;
  /** To be called when its processes have gone. Never throws. */
  readonly tidy?: (() => void) | undefined;
  /** Likewise, before `tidy`. */
  readonly takeResult?: () => LeftResult;
  readonly child: {
    once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
  };
}

/** One output stream on its way to its files. */
export interface KeptOutput {
  /** Nobody is left whose output counts: read what is there and stop. */
  finish(): void;
  /** Resolves when all is in the files. */
  readonly closed: Promise<void>;
  /** There when the disk has refused a part. */
  readonly loss?: OutputLoss | undefined;
}

/** All that an attempt needs of the host below it: processes, their output, and files that outlive the guard. */
export interface AttemptHost<Process extends StartedProcess = StartedProcess> {
  /** Starts the command as the leader of a session of its own. */
  launch(order: StartOrder, files: AttemptDirectory): Promise<Process | LaunchRefused>;
  identity(pid: number): ProcessIdentity;
  readonly signals: ProcessSignals;
  keepOutput(process: Process, files: AttemptDirectory): readonly KeptOutput[];
  /** Whole or not at all. */
  writeFile(path: string, value: unknown): void;
}

/** The host that the guard runs on. */
export function localHost(modules: {
  readonly fifos: FifoPool;
  readonly cgroups: Cgroups | undefined;
  readonly openFiles: Promise<string | undefined>;
  readonly limits: OutputLimits;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}): AttemptHost<Launched> {
  return {
    launch: (order, files) => launch(order, files, modules),
    identity: processIdentity,
    signals: hostSignals(),
    keepOutput: (process, files) => keepOutput(process, files.root, modules.limits, modules, process.hidden),
    writeFile: writeJsonFile,
  };
}

/** Many attempts may end in the same moment, as when a lease lapses: within one turn of the event loop they share a look. */
function hostSignals(): ProcessSignals {
  let latest: ProcessSnapshot | undefined;
  const snapshot = (): ProcessSnapshot => {
    if (latest === undefined) setImmediate(() => (latest = undefined));
    return (latest ??= new ProcessSnapshot());
  };
  return {
    signal: signalGroup,
    familyOf: (family) => look(family.leader, () => snapshot().familyOf(family)),
    sessionOf: (leader, isYoung) => look(leader, () => sessionOf(leader, isYoung)),
  };
}

/** Where there is no /proc, or no file descriptor to read it with, the command's own group is all that is known. */
function look(leader: number, find: () => readonly FamilyMember[]): readonly FamilyMember[] {
  try {
    if (existsSync('/proc/loadavg')) return find();
  } catch {
    // As below.
  }
  return signalGroup(leader, 0) ? [{ pid: leader, group: leader, startTicks: '' }] : [];
}
