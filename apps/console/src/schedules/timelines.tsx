import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { Calendar, CalendarRow } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { Choice } from '../components/fields.js';
import { Card, Loaded } from '../components/layout.js';
import { Legend, LinkTo } from '../components/marks.js';
import { toneOf, TONES } from '../components/tones.js';
import { here, navigate, parameter } from '../shell/router.js';
import { DAY_MS, HOUR_MS, roughly } from '../text/durations.js';
import { timeOf } from '../text/times.js';
import { spaced } from '../text/format.js';
import { timesOf, type CalendarTime } from './schedule-text.js';

const CELLS = 96;
const REACHES = new Map(Object.entries({ hour: HOUR_MS, week: 7 * DAY_MS }));

/** Shows the past and upcoming runs of all schedules on one time axis, centred on the current time. */
export function Timelines() {
  const reachMs = REACHES.get(parameter('range')) ?? DAY_MS;
  const pageToken = parameter('pageToken');
  const load = async (stop: AbortSignal) => {
    const from = Date.now() - reachMs;
    return {
      from,
      ...(await read<Calendar>(withQuery('/v1/schedules:calendar', { from, to: from + 2 * reachMs, pageToken }), stop)),
    };
  };
  const live = useLive(`calendar ${reachMs} ${pageToken}`, ['schedules'], { load, busyMs: 15_000 });
  const choice = (
    <Choice
      label="Time around now"
      options={{ hour: 'Hour', '': 'Day', week: 'Week' }}
      value={parameter('range')}
      set={(range) => navigate(here({ range }))}
    />
  );
  return (
    <Card title="Calendar" actions={choice}>
      <Loaded from={live}>
        {({ schedules, from, nextPageToken }) => (
          <>
            <div class="timelines">
              <span />
              <p class="axis legend">
                <span>{roughly(reachMs)} ago</span>
                <span>now</span>
                <span>in {roughly(reachMs)}</span>
              </p>
              {schedules.map((row) => (
                <Timeline key={row.scheduleId} row={row} startMs={from} spanMs={2 * reachMs} />
              ))}
            </div>
            <Legend
              of={{
                good: 'succeeded',
                bad: 'failed or missed',
                warn: 'skipped, or with failures',
                busy: 'running',
                idle: 'upcoming or other',
                unlisted: 'too many to list',
              }}
            />
            {pageToken && <a href={withBase(here({ pageToken: '' }))}>First schedules</a>}
            {nextPageToken && <a href={withBase(here({ pageToken: nextPageToken }))}>Further schedules</a>}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Timeline({ row, startMs, spanMs }: { row: CalendarRow; startMs: number; spanMs: number }) {
  const cellOf = (timeMs: number) => Math.max(1, Math.min(CELLS, Math.ceil((CELLS * (timeMs - startMs)) / spanMs)));
  const urgency = ({ word }: CalendarTime) => -TONES.indexOf(toneOf(word));
  // The time axis is divided into `CELLS` equal intervals. If several runs fall into one interval, show the run with
  // the worst outcome.
  const cells = new Map<number, CalendarTime>();
  const counts = new Map<string, number>();
  for (const time of timesOf(row).sort((left, right) => urgency(left) - urgency(right))) {
    for (let cell = cellOf(time.fromMs); cell <= cellOf(time.throughMs); cell += 1) cells.set(cell, time);
    counts.set(time.word, (counts.get(time.word) ?? 0) + time.count);
  }
  return (
    <>
      <LinkTo section="schedules" id={row.scheduleId} />
      <div
        class="timeline"
        role="img"
        aria-label={[...counts].map(([word, count]) => `${count} ${spaced(word)}`).join(', ') || 'no times'}
      >
        {Number(row.knownFromMs) > startMs && (
          <i class="unlisted" style={{ gridColumn: `1 / ${cellOf(Number(row.knownFromMs))}` }} />
        )}
        {row.moreComing && <i class="unlisted" style={{ gridColumn: `${cellOf(Number(row.comingMs.at(-1)))} / -1` }} />}
        {[...cells].map(([cell, { word, fromMs }]) => (
          <i
            key={cell}
            class={toneOf(word)}
            style={{ gridColumn: String(cell) }}
            title={`${timeOf(fromMs)}: ${spaced(word)}`}
          />
        ))}
      </div>
    </>
  );
}
