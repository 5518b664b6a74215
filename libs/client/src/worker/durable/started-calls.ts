import type { WireJournalEntry } from '@synod/wire';
import type { HandlerJob } from '../../types.js';
import { isObject } from '../../values/plain.js';
import { checkCall, type CheckedCall } from './call-jobs.js';
import { isOver, type StoredEntry } from './entry-names.js';
import { nextTurn } from './next-turn.js';
import type { StartedCall } from './race-methods.js';
import type { RunState } from './run-state.js';
import type { StartGate } from './start-gate.js';

/** Whether the entry is a `start` that has created its job, so that every replay gets the call, even in a clean-up. */
export function hasStartedJob({ kind, children }: WireJournalEntry): boolean {
  return kind === 'JOURNAL_ENTRY_KIND_START' && Boolean(children[0]?.jobId);
}

/** Performs `start`, and tracks what the handler of one attempt has done with each call. */
export class StartedCalls {
  private readonly handles = new Map<string, StartedCall>();
  /** The names of the calls that no `select` or `cancelCall` has named. */
  private readonly unnamed = new Set<string>();
  /** The names of the calls whose outcomes the handler has not got. */
  private readonly open = new Set<string>();

  constructor(
    private readonly run: RunState,
    private readonly gate: StartGate,
  ) {}

  async start(name: string, stored: StoredEntry | undefined, job: HandlerJob): Promise<StartedCall> {
    const { run } = this;
    const { send } = checkCall(run, { method: 'start', name, stored, jobs: [job] });
    // The cluster has stopped a cancelled call, so a clean-up may ignore it.
    if (!stored?.entry.cancelled) {
      this.unnamed.add(name);
      this.open.add(name);
    }
    try {
      const isRecorded = stored !== undefined && (hasStartedJob(stored.entry) || isOver(stored.entry));
      if (stored === undefined) run.host.replayLog?.endReplay();
      const entry = isRecorded ? await this.replay(stored) : await run.holdingUpWaits(() => this.create(name, send));
      const handle = Object.freeze({ name, jobId: entry?.children[0]?.jobId ?? '' });
      this.handles.set(name, handle);
      return run.resultOf(name, handle);
    } catch (error) {
      // A submit middleware may refuse the job, and the handler may go on without the call.
      this.close(name);
      throw error;
    }
  }

  private async replay({ entry, position }: StoredEntry): Promise<WireJournalEntry> {
    // The job's result is downloaded only for the select that it wins.
    await this.run.replayOrder.turnOf({ entry: { ...entry, children: [] }, position });
    return entry;
  }

  private async create(name: string, send: CheckedCall['send']): Promise<WireJournalEntry | null> {
    const { run, gate } = this;
    if (run.unawaitedWaitName !== undefined) {
      // `Promise.all` has not yet seen the waits that are listed before this start.
      await nextTurn();
      run.failIfUnawaited();
    }
    while (!gate.isOpen()) await gate.prepare();
    run.outcomesUnderWay += 1;
    try {
      const { entry } = run.checkAccepted(await send());
      // A cancellation is left to the attempt that cleans up.
      if (entry?.cancelled) run.halt({ kind: 'suspended', waitName: name });
      return entry;
    } finally {
      run.outcomesUnderWay -= 1;
    }
  }

  /** Notes that the wait `waitName` has named a call, and returns the call's name. Fails the job for anything else. */
  nameOf(waitName: string, given: unknown): string {
    const name = isObject(given) ? given['name'] : undefined;
    if (typeof name !== 'string' || this.handles.get(name) !== given) {
      this.run.fail(
        `"${waitName}" was given something that is not a started call: pass the object from \`await start(name, job)\` itself, not its promise, its name or a copy`,
      );
    }
    this.unnamed.delete(name);
    return name;
  }

  /** Notes that the wait `waitName` gives the outcome of the call `name` to the handler, and returns that call. */
  takeWinner(waitName: string, name: string): StartedCall {
    const handle = this.handles.get(name);
    if (handle === undefined) {
      this.run.fail(
        `"${waitName}" was recorded with the outcome of the call "${name}", which the handler no longer starts before it: keep the old code for such jobs with patched`,
      );
    }
    this.close(name);
    return handle;
  }

  /** Call this when the handler has returned. The job's end would cancel a call that the handler has forgotten. */
  failIfUnnamed(): void {
    const [name] = this.unnamed;
    if (name === undefined) return;
    this.run.failUnlessLeaving(
      `the handler has returned without waiting for the call "${name}": pass it to select or cancelCall. For a job that outlives its caller, submit it in a step`,
    );
  }

  /** Call this before a restart, which would forget the open calls. */
  failIfOpen(): void {
    const [name] = this.open;
    if (name === undefined) return;
    this.run.fail(
      `the job can't restart while the call "${name}" is open: first get its outcome with select or cancelCall`,
    );
  }

  private close(name: string): void {
    this.unnamed.delete(name);
    this.open.delete(name);
  }
}
