import { readFileSync } from 'node:fs';

const POLL_INTERVAL_MS = 500;

/**
 * Calls `onKilled` once when the npx process that started this process dies. Npx can't forward SIGKILL to its child, so
 * this function polls for its death. Npx may be this process's parent or, with a shell in between, its grandparent.
 * Does nothing if npx didn't start this process, or if there is no /proc. Returns a function that stops the polling.
 */
export function whenNpxIsKilled(onKilled: () => void): () => void {
  const child = [process.pid, process.ppid].find((pid) => isNpm(parentOf(pid)));
  if (child === undefined) return () => undefined;
  const npx = parentOf(child);
  let polling = true;
  const timer = setInterval(() => {
    if (parentOf(child) === npx) return;
    clearInterval(timer);
    // Npx has exited, but it may have forwarded a signal to this process just before. Delay `onKilled`, so that the
    // handler for that signal runs first and can cancel the call by stopping the polling.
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
  // In /proc/PID/stat, the program name is in parentheses and may contain any character. The state and the parent
  // pid follow it.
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
