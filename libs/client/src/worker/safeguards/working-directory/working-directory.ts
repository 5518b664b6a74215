import { unlessThrown } from '../../../values/text-of.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import { warnAs } from '../warning.js';

/** Warns if the working directory, which all handlers share, is not the same when a handler ends as when it started. */
export class WorkingDirectory implements Safeguard {
  /** The directory in which each running handler started, by fencing token. */
  private readonly startedIn = new Map<string, string | undefined>();

  attemptStarting({ fencingToken }: GuardedAttempt): undefined {
    this.startedIn.set(fencingToken, unlessThrown(currentDirectory));
  }

  attemptEnded({ fencingToken, handlerName }: GuardedAttempt): undefined {
    const before = this.startedIn.get(fencingToken);
    this.startedIn.delete(fencingToken);
    if (unlessThrown(currentDirectory) === before) return;
    warnAs(
      'working-directory',
      'SYNOD_DIRECTORY_CHANGED',
      handlerName,
      `The working directory changed while the handler ${handlerName} ran, which affects all jobs of this process. Instead of process.chdir, use absolute paths, or the option cwd of a subprocess.`,
    );
  }
}

/** Node caches the path, so this is cheap. It throws if the directory was deleted. */
function currentDirectory(): string {
  return process.cwd();
}
