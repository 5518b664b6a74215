import { readFileSync } from 'node:fs';

const POLL_INTERVAL_MS = 500;

/**
 * Calls back once when the npx that started this process was killed by SIGKILL, which it can't pass on. It starts a shell that starts
 * the program, so either may be its child. Does nothing without /proc or npx. Gives a way to stop looking.
 */
export function whenNpxIsKilled(onKilled: () => void): () => void {
  const child = [process.pid, process.ppid].find((pid) => isNpm(parentOf(pid)));
  if (child === undefined) return () => undefined;
  const npx = parentOf(child);
  let polling = true;
  const timer = setInterval(() => {
    if (parentOf(child) === npx) return;
    clearInterval(timer);
    // A signal that came at the same time is heard first: it may say to stop looking.
    setImmediate(() => polling && onKilled());
  }, POLL_INTERVAL_MS);
  return () => {
    polling = false;
    clearInterval(timer);
  };
}

function isNpm(pid: number | undefined): boolean {
  return pid !== undefined && (read(`/proc/${pid}/comm`)?.startsWith('npm') ?? false);
}

function parentOf(pid: number): number | undefined {
  // The name of the program is in parentheses and may hold anything; its state and its parent follow.
  const parent = read(`/proc/${pid}/stat`)?.split(') ').at(-1)?.split(' ')[1];
  return parent === undefined ? undefined : Number(parent);
}

function read(file: string): string | undefined {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return undefined;
  }
}
