import { readFileSync } from 'node:fs';

const POLL_INTERVAL_MS = 500;

/**
 * Calls `onKilled` once if the npx that started this process dies from SIGKILL, which npx can't forward. Npx runs the
 * program through a shell, so its direct child is either this process or its parent. Does nothing without /proc or npx.
 * Returns a function that stops the polling.
 */
export function whenNpxIsKilled(onKilled: () => void): () => void {
  const child = [process.pid, process.ppid].find((pid) => isNpm(parentOf(pid)));
  if (child === undefined) return () => undefined;
  const npx = parentOf(child);
  let polling = true;
  const timer = setInterval(() => {
    if (parentOf(child) === npx) return;
    clearInterval(timer);
    // Let a pending signal be handled first, because its handler may stop the polling.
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
