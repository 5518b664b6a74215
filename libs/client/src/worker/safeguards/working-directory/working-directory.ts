import type { Clock } from '@synod/base';
import type { WireAttemptEndInput } from '@synod/wire';
import { unlessThrown } from '../../../values/text-of.js';
import type { AttemptStart } from '../../core/attempt-state.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import { warnAs } from '../warning.js';

/** Warns if the working directory, which all handlers share, changes while a handler runs. */
export class WorkingDirectory implements Safeguard {
  private directory: string | undefined;
  /** When the last change was noticed, on the monotonic clock. */
  private changedAtMs = -Infinity;

  constructor(private readonly clock: Clock) {}

  attemptStarting(_attempt: GuardedAttempt, start: AttemptStart): undefined {
    if (this.updateDirectory()) this.changedAtMs = start.monotonicMs;
  }

  attemptEnded({ handlerName }: GuardedAttempt, _end: WireAttemptEndInput, start: AttemptStart): undefined {
    if (this.updateDirectory()) this.changedAtMs = this.clock.monotonicMs();
    else if (this.changedAtMs <= start.monotonicMs) return;
    warnAs(
      'working-directory',
      'SYNOD_DIRECTORY_CHANGED',
      handlerName,
      `The working directory changed while the handler ${handlerName} ran, which affects all jobs of this process. Instead of process.chdir, use absolute paths, or the option cwd of a subprocess.`,
    );
  }

  /** Reads the working directory, and returns whether it has changed. */
  private updateDirectory(): boolean {
    const before = this.directory;
    this.directory = unlessThrown(currentDirectory);
    return this.directory !== before;
  }
}

/** Node caches the path, so this is cheap. It throws if the directory was deleted. */
function currentDirectory(): string {
  return process.cwd();
}
