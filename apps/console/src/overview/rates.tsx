import { useState } from 'preact/hooks';
import { withQuery } from '../api/paths.js';
import { read } from '../api/requests.js';
import type { Stats, StatsPoint } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';
import { Choice } from '../components/fields.js';
import { Card, Facts, Loaded } from '../components/layout.js';
import { Legend } from '../components/marks.js';
import { NotKeptNote } from '../components/not-kept.js';
import { here, navigate, parameter } from '../shell/router.js';
import { DAY_MS, exactly, HOUR_MS, MINUTE_MS, roughly } from '../text/durations.js';
import { shortClockOf } from '../text/times.js';
import { number } from '../text/format.js';

function range() {
  return parameter('range') === 'day'
    ? { spanMs: DAY_MS, stepMs: 30 * MINUTE_MS }
    : { spanMs: HOUR_MS, stepMs: MINUTE_MS };
}

export function useStats(queue = ''): Live<Stats> {
  const { spanMs, stepMs } = range();
  const childJobs = parameter('childJobs');
  const load = (stop: AbortSignal) => {
    const since = Math.ceil((Date.now() - spanMs) / stepMs) * stepMs;
    return read<Stats>(withQuery('/v1/stats', { since, step: exactly(stepMs), queue, childJobs }), stop);
  };
  return useLive(`stats ${spanMs} ${queue} ${childJobs}`, ['jobs'], { load, busyMs: 10_000 });
}

export function Rates({ stats }: { stats: Live<Stats> }) {
  const choice = (
    <Choice
      label="Time"
      options={{ '': 'Last hour', day: '24 hours' }}
      value={parameter('range')}
      set={(it) => navigate(here({ range: it }))}
    />
  );
  return (
    <Card title="Finished jobs" actions={choice}>
      <Loaded from={stats}>{(it) => <Chart {...it} />}</Loaded>
      <Choice
        label="Workflows and arrays"
        options={{ '': 'Whole workflows', true: 'Child jobs' }}
        value={parameter('childJobs')}
        set={(it) => navigate(here({ childJobs: it }))}
      />
    </Card>
  );
}

const sumOf = (point: StatsPoint): number => point.succeeded + point.failed + point.expired + point.cancelled;

/**
 * A bar chart of finished jobs over time. The numbers shown with the chart describe the bar under the pointer, or else
 * the whole period. A hidden slider lets keyboard and screen reader users select a bar.
 */
function Chart({ points, total, partial, notKept }: Stats) {
  const [index, setIndex] = useState(-1);
  const pointed = points[index];
  const peak = Math.max(0, ...points.map(sumOf));
  const bar = (tone: string, count: number) =>
    count > 0 && <i class={tone} style={{ height: `${(100 * count) / peak}%` }} />;
  const { succeeded = 0, failed = 0, expired = 0, wait, duration } = pointed ?? total ?? {};
  const usual = (of: StatsPoint['wait']) => (
    <>
      {of ? roughly(of.p50Ms) : '–'}
      <small>p95: {of ? roughly(of.p95Ms) : '–'}</small>
    </>
  );
  const step = roughly(range().stepMs).replace('60 s', '1 min');
  const caption = pointed ? `${step} from ${shortClockOf(pointed.startMs)}` : `Peak: ${number(peak)} in ${step}`;
  return (
    <>
      <Facts
        variant="figures"
        of={{
          Succeeded: number(succeeded),
          Failed: number(failed + expired),
          'Median wait': usual(wait),
          'Median run': usual(duration),
        }}
      />
      <div>
        <div class="bars" onPointerLeave={({ pointerType }) => pointerType === 'mouse' && setIndex(-1)}>
          <input
            class="unseen"
            type="range"
            aria-label="Step of the chart"
            aria-valuetext={`${caption}: ${succeeded} succeeded, ${failed + expired} failed`}
            max={points.length - 1}
            value={index}
            onInput={(event) => setIndex(event.currentTarget.valueAsNumber)}
            onFocus={() => setIndex(points.length - 1)}
            onBlur={() => setIndex(-1)}
          />
          {points.map((point, at) => (
            <div key={point.startMs} class={at === index ? 'pointed' : undefined} onPointerEnter={() => setIndex(at)}>
              {bar('bad striped', point.failed + point.expired)}
              {bar('idle hollow', point.cancelled)}
              {bar('good', point.succeeded)}
            </div>
          ))}
        </div>
        <p class="row spread legend">
          <span>{shortClockOf(points[0]?.startMs ?? 0)}</span>
          <span>{caption}</span>
          <span>now</span>
        </p>
      </div>
      <Legend of={{ good: 'succeeded', 'bad striped': 'failed or expired', 'idle hollow': 'cancelled' }} />
      {partial && (
        <p class="muted">
          Older figures are too low: the coordinator is still reading its history, or has too many queues.
        </p>
      )}
      <NotKeptNote notKept={notKept} />
    </>
  );
}
