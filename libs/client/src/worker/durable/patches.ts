import { checkName, listNames, type EntryNames } from './entry-names.js';
import type { RunState } from './run-state.js';

/** How long a patched job snoozes after a worker with older code has got it. */
const OLDER_CODE_SNOOZE_MS = 5_000;

/** Gives the answers of `patched`, stores the new ones, and keeps older code from continuing a job that was patched. */
export class Patches {
  /** The patches that are true, and that the {@link StartGate} must store before the handler starts anything. */
  readonly unstored: string[] = [];
  private readonly answers = new Map<string, boolean | Promise<boolean>>();
  /** The patches that earlier attempts have taken, and that this attempt's handler has not asked for. */
  private readonly unasked = new Set<string>();

  constructor(
    private readonly run: RunState,
    private readonly names: EntryNames,
  ) {
    for (const [name, isPatched] of Object.entries(run.host.patches)) {
      this.answers.set(name, isPatched);
      if (isPatched) this.unasked.add(name);
    }
  }

  /**
   * Whether `patched` was true in an earlier attempt, and this attempt has neither made that call nor replayed what
   * followed it. That happens when a worker still runs the code from before the patch.
   */
  get isOffPatchedPath(): boolean {
    if (this.unasked.size === 0) return false;
    return this.names.hasUnused || this.run.host.pendingPatches.some((name) => this.unasked.has(name));
  }

  /** Snoozes a job that is off its patched path, because it would otherwise run both the new and the old code. */
  leaveIfOffPatchedPath(): void {
    if (!this.isOffPatchedPath) return;
    const message = `the job has taken the patch ${listNames([...this.unasked])}, but its worker's code has not asked for that. Deploy code that calls patched with that name before any new step`;
    this.run.host.warn(message);
    this.run.exitWith({ kind: 'heldByPatch', delayMs: OLDER_CODE_SNOOZE_MS, message });
  }

  /**
   * `followsFailure` says that the handler has got a failure that may still end the attempt. The next attempt would
   * then run the failed step again before it asks for the patch, which a stored answer would forbid.
   */
  async answer(name: string, followsFailure: boolean): Promise<boolean> {
    this.run.checked(() => checkName('patched', name));
    this.unasked.delete(name);
    const answer = this.answers.get(name) ?? this.decide(name, followsFailure);
    this.answers.set(name, answer);
    return answer;
  }

  /** The write bypasses the {@link StartGate}, which would mark earlier failures as caught. */
  private async decide(name: string, followsFailure: boolean): Promise<boolean> {
    const { run } = this;
    const isPatched = !this.names.hasUnused && !run.mayHaveUnrecordedStep;
    if (isPatched && followsFailure) this.unstored.push(name);
    else run.checkAccepted(await run.holdingUpWaits(() => run.send({ name, patch: isPatched })));
    return isPatched;
  }
}
