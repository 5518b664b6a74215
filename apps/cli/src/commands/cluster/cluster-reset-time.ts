import type { TimeReset } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';

/** The cluster ignores a smaller difference between its time and the clocks. */
const SMALLEST_CHANGE_MS = 1_000;

export function addResetTimeCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('reset-time')
    .summary("set cluster time to the coordinators' clocks")
    .description(
      "Sets cluster time to the time that a majority of the coordinators' clocks shows. Run it once the clocks are " +
        'right: after a wrong clock has moved cluster time ahead, or to follow a large forward jump at once. If the ' +
        'time goes back, schedules and rate limits restart from the new time. No job is changed.',
    );
  withExamples(command, [['synod cluster reset-time', 'go on from the time that the clocks show']]);
  command.action(async () => session.show(await session.client.resetTime(), resetText));
}

function resetText({ previousTimeMs, timeMs, schedules }: TimeReset): string {
  if (Math.abs(timeMs - previousTimeMs) < SMALLEST_CHANGE_MS) return `cluster time was right: ${localTime(timeMs)}\n`;
  const change = `cluster time was ${localTime(previousTimeMs)}, and is now ${localTime(timeMs)}\n`;
  if (timeMs > previousTimeMs) return change;
  return (
    `${change}schedules that go on from now: ${schedules}\n` +
    'jobs that began to wait at the wrong time still wait: find them with synod jobs --state waiting\n'
  );
}
