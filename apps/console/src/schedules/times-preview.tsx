import { read } from '../api/requests.js';
import { useLive } from '../live/use-live.js';
import { Loaded } from '../components/layout.js';
import { HOUR_MS } from '../text/durations.js';
import { timeZone } from '../text/time-zone.js';
import { clockChanges } from './clock-changes.js';

/**
 * How far ahead of a daylight saving change the preview starts listing run times. The list holds only `ASKED` times.
 * For a schedule that runs often, an early start would use them all up before the change. So these values are tried in
 * order, until the list extends past the change.
 */
const LEADS_MS = [48 * HOUR_MS, HOUR_MS, 90_000];
const ASKED = 100;

interface Timing {
  readonly cron?: { readonly timeZone: string } | undefined;
  readonly interval?: unknown;
}

interface Props {
  readonly timing: Timing;
  readonly workdays?: string | undefined;
  readonly onDayOff?: string | undefined;
  /** Shows the times in the cron expression's time zone instead of the page's, for comparing them with it. */
  readonly inCronZone?: boolean;
}

/**
 * Shows a schedule's next run times, and its run times around upcoming daylight saving changes. The coordinator
 * computes the times.
 */
export function TimesPreview({ timing, workdays, onDayOff, inCronZone }: Props) {
  const shownZone = inCronZone && timing.cron ? timing.cron.timeZone || 'UTC' : timeZone.value;
  const live = useLive(JSON.stringify([timing, workdays, onDayOff, shownZone]), [], {
    idleMs: 60_000,
    load: (stop) => loadGroups({ timing, workdays, onDayOff }, shownZone, stop),
  });
  return (
    <Loaded from={live}>
      {(groups) => (
        <div class="fields">
          {groups.map(({ title, times }) => (
            <div>
              <h3>{title}</h3>
              <ol class="times" aria-label={title}>
                {times.map((time) => (
                  <li>{time}</li>
                ))}
              </ol>
            </div>
          ))}
        </div>
      )}
    </Loaded>
  );
}

async function loadGroups({ timing, ...days }: Omit<Props, 'inCronZone'>, shownZone: string, stop: AbortSignal) {
  const ask = async (count: number, afterMs?: number) =>
    (
      await read<{ nominalMs: string[] }>('/v1/schedules:preview', stop, { timing, ...days, count, afterMs })
    ).nominalMs.map(Number);
  // Ask the coordinator before using the time zone here. If the zone is invalid, the user then sees the coordinator's
  // error message instead of a browser exception.
  const groups = [{ title: 'Next times', times: await ask(4) }];
  const changes = timing.cron ? clockChanges(timing.cron.timeZone || 'UTC', Date.now()) : [];
  for (const { atMs, isForward } of changes.slice(0, 2)) {
    for (const leadMs of LEADS_MS) {
      const times = await ask(ASKED, atMs - leadMs);
      const after = times.filter((timeMs) => timeMs >= atMs).slice(0, 2);
      if (after.length < 2) continue;
      groups.push({
        title: `Clocks go ${isForward ? 'forward' : 'back'}`,
        times: [...times.filter((timeMs) => timeMs < atMs).slice(-2), ...after],
      });
      break;
    }
  }
  // The Swedish locale formats dates as ISO 8601.
  const format = new Intl.DateTimeFormat('sv-SE', { timeZone: shownZone, dateStyle: 'short', timeStyle: 'long' });
  return groups.map(({ title, times }) => ({ title, times: times.map((timeMs) => format.format(timeMs)) }));
}
