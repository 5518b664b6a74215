import { EventEmitter } from 'node:events';
import type { StartOrder } from '@synod/worker-agent';
import type { SeededRandom, VirtualClock } from '@synod/testkit';

/** A simulated job process, as the checkers see it. */
export interface JobProcess {
  readonly pid: number;
  readonly workerId: string;
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly startedAtMs: number;
  readonly given?: Pick<StartOrder, 'env' | 'results'>;
  /** How the process ended, or undefined while it is running. */
  end: { readonly atMs: number; readonly code: number | null; readonly signal: NodeJS.Signals | null } | undefined;
}

export interface ProcessListener {
  started(process: JobProcess): void;
  ended(process: JobProcess): void;
}

interface Entry {
  readonly process: JobProcess;
  readonly exits: EventEmitter;
  readonly code: number;
  readonly ignoresTerm: boolean;
  /**
   * How much longer the process has to run, counted from `resumedAtMs`. While the machine is frozen, it is the time
   * that was left when the freeze began.
   */
  remainingMs: number;
  resumedAtMs: number;
  cancel: () => void;
}

/** Returns the arguments of a simulated job: its run time, its exit code and whether it ignores SIGTERM. */
export function commandLine(durationMs: number, exitCode: number, ignoresTerm: boolean): string[] {
  return [String(durationMs), String(exitCode), ignoresTerm ? 'ignore' : 'obey'];
}

/** Stands for the attempt's fencing token in the result of a simulated job, so that no two results are equal. */
const TOKEN_IN_RESULT = '{token}';

/** Returns the arguments of a simulated job whose fencing token selects one of `exitCodes`, and is part of its result. */
export function varyingCommandLine(durationMs: number, exitCodes: readonly number[]): string[] {
  return [String(durationMs), exitCodes.join(), 'obey', `result-${TOKEN_IN_RESULT}`];
}

/** Returns what the process of an attempt writes as its result. */
export function resultOf({ args, fencingToken }: StartOrder): string {
  return (args[3] ?? '').replace(TOKEN_IN_RESULT, fencingToken);
}

/**
 * The simulated job processes on one machine. They keep running if the process that supervises them (the guard) dies,
 * but not if the machine loses power.
 */
export class ProcessTable {
  frozen = false;
  private readonly entries = new Map<number, Entry>();
  private nextPid = 100;

  constructor(
    private readonly workerId: string,
    private readonly time: VirtualClock,
    private readonly random: SeededRandom,
    private readonly listener: ProcessListener,
  ) {}

  get live(): readonly JobProcess[] {
    return [...this.entries.values()].map(({ process }) => process);
  }

  spawn(order: StartOrder): { readonly pid: number; readonly exits: EventEmitter } {
    const [durationMs = '0', codes = '0', term = 'obey'] = order.args;
    const exitCodes = codes.split(',').map(Number);
    const pid = this.nextPid++;
    const { jobId, attempt, fencingToken } = order;
    const startedAtMs = this.time.nowMs;
    const process = {
      pid,
      workerId: this.workerId,
      jobId,
      attempt,
      fencingToken,
      startedAtMs,
      given: order,
      end: undefined,
    };
    const entry: Entry = {
      process,
      exits: new EventEmitter(),
      code: exitCodes[Number(BigInt(fencingToken) % BigInt(exitCodes.length))] ?? 0,
      ignoresTerm: term === 'ignore',
      remainingMs: Number(durationMs),
      resumedAtMs: startedAtMs,
      cancel: () => undefined,
    };
    this.entries.set(pid, entry);
    this.listener.started(process);
    if (!this.frozen) this.work(entry);
    return { pid, exits: entry.exits };
  }

  signal(pid: number, signal: NodeJS.Signals | 0): boolean {
    const entry = this.entries.get(pid);
    if (entry === undefined) return false;
    if (signal === 'SIGKILL') this.endSoon(entry, 0.1, 15, signal);
    if (signal === 'SIGTERM' && !entry.ignoresTerm) this.endSoon(entry, 0.5, 60, signal);
    return true;
  }

  /** Returns the processes of a command. A simulated command always has just one. */
  membersOf(pid: number): { readonly pid: number; readonly group: number; readonly startTicks: string }[] {
    return this.entries.has(pid) ? [{ pid, group: pid, startTicks: '' }] : [];
  }

  /** Pauses the work of all processes until `thaw` is called. */
  freeze(): void {
    this.frozen = true;
    for (const entry of this.entries.values()) {
      entry.cancel();
      entry.remainingMs -= this.time.nowMs - entry.resumedAtMs;
    }
  }

  thaw(): void {
    this.frozen = false;
    for (const entry of this.entries.values()) this.work(entry);
  }

  /** Kills all processes, as when the machine loses power. */
  powerOff(): void {
    for (const entry of [...this.entries.values()]) this.end(entry, null, 'SIGKILL');
    this.frozen = false;
  }

  private work(entry: Entry): void {
    entry.resumedAtMs = this.time.nowMs;
    entry.cancel = this.time.after(Math.max(0, entry.remainingMs), () => this.end(entry, entry.code, null));
  }

  private endSoon(entry: Entry, minMs: number, maxMs: number, signal: NodeJS.Signals): void {
    this.time.after(this.random.between(minMs, maxMs), () => this.end(entry, null, signal));
  }

  private end(entry: Entry, code: number | null, signal: NodeJS.Signals | null): void {
    const { process, exits } = entry;
    if (process.end !== undefined) return;
    entry.cancel();
    this.entries.delete(process.pid);
    process.end = { atMs: this.time.nowMs, code, signal };
    this.listener.ended(process);
    exits.emit('exit', code, signal);
  }
}
