import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job } from '../api/types.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { toneOf } from '../components/tones.js';
import { roughly } from '../text/durations.js';
import { spaced } from '../text/format.js';
import { timeOf } from '../text/times.js';
import { RetryFromStep } from './retry-from-step.js';
import { shownStateOf, type RunStep } from './step-graph.js';
import { totalMs, type Interval, type Span } from './step-spans.js';
import { lengthMs, type TimeScale } from './time-scale.js';

export interface Row {
  readonly step: RunStep;
  readonly spans: readonly Span[];
  readonly isCritical: boolean;
}

/** One step of a timeline. `scale` is undefined while no step has any times. */
export function TimelineRow({ job, row, scale }: { job: Job; row: Row; scale: TimeScale | undefined }) {
  const { step, spans, isCritical } = row;
  const href = withBase(path`/jobs/${job.jobId}.${step.name}`);
  const runs = spans.filter(({ attempt }) => attempt);
  const attempts = runs.at(-1)?.attempt?.attempt ?? 1;
  return (
    <li class="gantt-row">
      <div class="gantt-name">
        <OutcomeMark state={shownStateOf(step)} />
        <a class="mono" href={href} title={step.name}>
          {step.name}
        </a>
        {isCritical && (
          <span class="gantt-critical" role="img" aria-label="on the critical path" title="On the critical path" />
        )}
        {attempts > 1 && (
          <small class="whole">
            {attempts} {step.polls ? 'checks' : 'attempts'}
          </small>
        )}
      </div>
      {scale && spans.length > 0 ? (
        <Bars href={href} spans={spans} scale={scale} />
      ) : (
        <small class="gantt-reason">{[step.state, step.reason].filter(Boolean).join(': ')}</small>
      )}
      <Total verb="waited" spans={spans.filter(({ attempt }) => !attempt)} />
      <Total verb="ran" spans={runs} />
      <RetryFromStep job={job} step={step} />
    </li>
  );
}

/** The bars are shortcuts for a pointer. Keyboards and screen readers reach the attempts through the step's page. */
export function Bars({ href, spans, scale }: { href: string; spans: readonly Span[]; scale: TimeScale }) {
  const place = ({ fromMs, toMs }: Interval) => ({
    left: `${scale.percentAt(fromMs)}%`,
    width: `${scale.percentAt(toMs) - scale.percentAt(fromMs)}%`,
  });
  return (
    <div class="gantt-bars" aria-hidden="true">
      {scale.pauses.map((pause) => (
        <i class="gantt-pause" style={place(pause)} title={`Not to scale: ${roughly(lengthMs(pause))}`} />
      ))}
      {spans.map((span) => {
        const period = `${roughly(lengthMs(span))} from ${timeOf(span.fromMs)}`;
        if (!span.attempt) return <i class="gantt-wait" style={place(span)} title={`Waited ${period}`} />;
        const { attempt, state = 'unknown' } = span.attempt;
        return (
          <a
            class={`gantt-run ${toneOf(state)}`}
            style={place(span)}
            href={withQuery(href, { attempt })}
            tabIndex={-1}
            title={`${attempt ? `Attempt ${attempt}` : 'Tasks'} ${spaced(state)}: ${period}`}
          />
        );
      })}
    </div>
  );
}

export function Total({ verb, spans }: { verb: 'waited' | 'ran'; spans: readonly Span[] }) {
  if (spans.length === 0) return null;
  return (
    <span class={`gantt-${verb}`}>
      <span class="unseen">{verb} </span>
      {roughly(totalMs(spans))}
    </span>
  );
}
