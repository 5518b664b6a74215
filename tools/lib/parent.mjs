/**
 * How often to check that the parent npm process is still running. Polling is needed because npm can't forward SIGKILL
 * to this script, as it does SIGINT and SIGTERM.
 */
const POLL_INTERVAL_MS = 500;

/**
 * Calls `onKilled` once if the parent npm process is killed. It is not called if npm ends because the terminal was
 * closed (SIGHUP). Calling this function under npm also makes this process ignore SIGHUP.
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
