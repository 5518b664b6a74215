import type { Clock, Logger, Timers } from '@synod/base';
import { HAS_PROC } from '@synod/observability';
import type { AttemptDirectory } from '../../shared/storage/data-directory.js';
import { writeAttemptRecord } from '../../shared/storage/data-directory.js';
import type { StartOrder, ValuesToStore } from '../../shared/protocol/guard-protocol.js';
import {
  sessionOf,
  snapshotTaker,
  type FamilyMember,
  type FamilyTraits,
  type ProcessSnapshot,
} from '../../shared/execution/process-family.js';
import { processIdentity, signalGroup, type ProcessIdentity } from '../../shared/platform/process-table.js';
import type { Cgroups, Containment } from '../../shared/resources/cgroups.js';
import type { FifoPool } from '../output/fifo-pool.js';
import { launch, type Launched, type LaunchRefused } from './launch.js';
import { keepOutput, type OutputLimits, type OutputLoss } from '../output/output-file.js';
import type { LeftResult } from '../../shared/execution/result-files.js';

/** Signals process groups and finds an attempt's live processes. Zombies don't count as live. */
export interface ProcessSignals {
  /** Sends a signal to a process group. Returns false if the group is gone. */
  signal(group: number, signal: NodeJS.Signals | 0): boolean;
  /** Finds all processes that the attempt started, including daemons that have left the attempt's Unix session. */
  familyOf(family: FamilyTraits): readonly FamilyMember[];
  /**
   * Finds the processes in the Unix session that the process `leader` started. Pass true for `isYoung` if the session
   * started recently.
   */
  sessionOf(leader: number, isYoung: boolean): readonly FamilyMember[];
}

/** The first process of an attempt, which runs the job's command. */
export interface StartedProcess {
  readonly kind: 'launched';
  readonly pid: number;
  /** The control group that holds all of the attempt's processes, if the host has control groups. */
  readonly contained?: Containment | undefined;
  /** Cleans up after the attempt's processes have exited. Never throws. */
  readonly tidy?: (() => void) | undefined;
  /** Reads the command's result. Call it after the processes have exited and before `tidy`. */
  readonly takeResult?: () => LeftResult | Promise<LeftResult>;
  /** Where the agent finds the command's outputs. */
  readonly outputPlace?: Pick<ValuesToStore, 'cwd' | 'user'>;
  readonly child: {
    once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
  };
}

/** The stdout or stderr of an attempt, while it is being copied to files on disk. */
export interface KeptOutput {
  /** Call when the attempt's processes have exited: reads the remaining output and stops. */
  finish(): void;
  /** Resolves when all of the attempt's output on this stream has been written to disk. */
  readonly closed: Promise<void>;
  /** Set if some of the output could not be written to disk. */
  readonly loss?: OutputLoss | undefined;
}

/**
 * The operating system services that an attempt needs: starting processes, capturing their output, and writing files
 * that outlive the guard process.
 */
export interface AttemptHost<Process extends StartedProcess = StartedProcess> {
  /** Starts the job's command in a new Unix session (`setsid`). */
  launch(order: StartOrder, files: AttemptDirectory): Promise<Process | LaunchRefused>;
  identity(pid: number): ProcessIdentity;
  readonly signals: ProcessSignals;
  keepOutput(process: Process, files: AttemptDirectory): readonly KeptOutput[];
  /** Writes the JSON file that records the attempt's start or end. */
  writeFile(path: string, value: unknown): void;
}

/** Creates the {@link AttemptHost} that uses this machine's real processes and files. */
export function localHost(modules: {
  readonly env: NodeJS.ProcessEnv;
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
    signals: hostSignals(modules.log),
    keepOutput: (process, files) => keepOutput(process, files.root, modules.limits, modules, process.hidden),
    writeFile: writeAttemptRecord,
  };
}

/**
 * Creates the functions that signal and find processes. Reading the process table is slow, and many attempts can end at
 * once. So all calls within one turn of the event loop share one snapshot of the table.
 */
function hostSignals(log: Logger): ProcessSignals {
  const takeSnapshot = snapshotTaker(log);
  let latest: ProcessSnapshot | undefined;
  const snapshot = (): ProcessSnapshot => {
    if (latest === undefined) setImmediate(() => (latest = undefined));
    return (latest ??= takeSnapshot());
  };
  return {
    signal: signalGroup,
    familyOf: (family) => findOrFallBack(family.leader, () => snapshot().familyOf(family)),
    sessionOf: (leader, isYoung) => findOrFallBack(leader, () => sessionOf(leader, isYoung)),
  };
}

/**
 * Returns the attempt's processes, as `find` reads them from /proc. If /proc is missing or unreadable, returns just the
 * process group of `leader`, the attempt's first process.
 */
function findOrFallBack(leader: number, find: () => readonly FamilyMember[]): readonly FamilyMember[] {
  try {
    if (HAS_PROC) return find();
  } catch {
    // /proc could not be read, probably for lack of file descriptors. Fall back to the process group below.
  }
  return signalGroup(leader, 0) ? [{ pid: leader, group: leader, startTicks: '' }] : [];
}
