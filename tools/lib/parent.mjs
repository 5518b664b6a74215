/**
 * How often to check that npm is still running. npm forwards SIGINT and SIGTERM to a script, but can't forward SIGKILL.
 */
const POLL_INTERVAL_MS = 500;

/**
 * Calls `onKilled` once if the parent npm is killed. A closing terminal doesn't count: its SIGHUP ends npm, but this
 * process ignores it.
 */
export function whenNpmIsKilled(onKilled) {
  const npm = process.ppid;
  if (process.env.npm_lifecycle_event === undefined) return;
  let hungUp = false;
  process.on('SIGHUP', () => (hungUp = true));
  const timer = setInterval(() => {
    if (process.ppid === npm) return;
    clearInterval(timer);
    // Defer the check, so that a SIGHUP that arrived at the same time is handled first.
    setImmediate(() => hungUp || onKilled());
  }, POLL_INTERVAL_MS);
  timer.unref();
}
