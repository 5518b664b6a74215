import nodeTimers from 'node:timers';
import { runInThisContext } from 'node:vm';
import { standInTimers } from './stand-in-timers.js';
import type { TimerFunctions } from './timer-functions.js';

/** Timer functions that fire in real time, whether a user's test installs fake timers before or after the import. */
export const realTimers: TimerFunctions = nodeTimersAreFaked() ? standInTimers : copyNodeTimers();

/** Jest fakes only the globals of a test's own context, which include a copy of `process`. */
function copyNodeTimers(): TimerFunctions {
  const { setTimeout, setInterval, clearTimeout, setImmediate } = nodeTimers;
  const { nextTick } = runInThisContext('process') as Pick<TimerFunctions, 'nextTick'>;
  return { setTimeout, setInterval, clearTimeout, setImmediate, nextTick } as TimerFunctions;
}

/** Vitest, Sinon and `node:test` also replace the functions of `node:timers`. A fake timer is unknown to the event loop. */
function nodeTimersAreFaked(): boolean {
  // Bun doesn't list its active timers.
  if (process.versions['bun'] !== undefined) return false;
  const countBefore = countActiveTimers();
  const timeout = nodeTimers.setTimeout(doNothing);
  const interval = nodeTimers.setInterval(doNothing);
  const immediate = nodeTimers.setImmediate(doNothing);
  const started = countActiveTimers() - countBefore;
  nodeTimers.clearTimeout(timeout);
  nodeTimers.clearInterval(interval);
  nodeTimers.clearImmediate(immediate);
  return started < 3;
}

function countActiveTimers(): number {
  return process.getActiveResourcesInfo().filter((type) => type === 'Timeout' || type === 'Immediate').length;
}

function doNothing(): void {}
