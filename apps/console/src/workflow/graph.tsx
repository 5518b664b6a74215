import { phaseText, signalText } from '@synod/wire/display';
import type { ComponentChildren as Children, RefObject } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { Field } from '../components/fields.js';
import { Icon } from '../components/icon.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { toneOf } from '../components/tones.js';
import { abridged, counted, number } from '../text/format.js';
import { awaitedDaysOf } from '../text/jobs.js';
import { fitGraph, MAX_FITTED } from './graph-fit.js';
import { StepDescriptions } from './step-descriptions.js';
import { focusOf, neighbourhoodOf, shownStateOf, type GraphStep } from './step-graph.js';

/** The graph of a workflow with more steps than this shows only the surroundings of one step. */
const MAX_DRAWN = 200;
const NEIGHBOURHOOD_SIZE = 30;

const px = (length: number) => `${length}px`;

interface Props {
  /** The steps of a run, or those that `stepsOfDefinition` returns. */
  readonly steps: readonly GraphStep[];
  /** The run whose steps the boxes link to. Absent for a definition. */
  readonly jobId?: string | undefined;
  readonly durationOf?: (name: string) => Children;
  /** Opens a nested step of a definition. */
  readonly open?: (name: string) => void;
}

/** Draws a workflow's steps and dependencies. It opens on the step that failed, or else on the step in progress. */
export function Graph(props: Props) {
  if (props.steps.length > MAX_DRAWN) return <PartialGraph {...props} />;
  return (
    <>
      <Drawing {...props} focus={focusOf(props.steps)} />
      <StepDescriptions steps={props.steps} />
    </>
  );
}

function PartialGraph({ steps, ...others }: Props) {
  const [search, setSearch] = useState('');
  const wanted = search.trim().toLowerCase();
  const matches = steps.filter(({ name }) => name.toLowerCase().includes(wanted));
  const focus = matches.find(({ name }) => name.toLowerCase() === wanted) ?? focusOf(matches) ?? matches[0];
  const near = useMemo(() => (focus ? neighbourhoodOf(steps, focus.name, NEIGHBOURHOOD_SIZE) : []), [steps, focus]);
  return (
    <>
      <div class="row">
        <Field label="Go to step" placeholder="Go to step" type="search" value={search} set={setSearch} />
        <p class="muted grow">
          {focus ? `${near.length} of ${number(steps.length)} steps, around ${focus.name}` : 'No step has such a name.'}
        </p>
      </div>
      {focus && <Drawing key={focus.name} {...others} steps={near} focus={focus} />}
      <StepDescriptions steps={near} />
    </>
  );
}

function Drawing({ steps, focus, ...others }: Props & { focus: GraphStep | undefined }) {
  const viewport = useRef<HTMLDivElement>(null);
  const availableWidth = useWidth(viewport);
  const drawing = useMemo(() => fitGraph(steps, availableWidth), [steps, availableWidth]);
  const { width, height, box, boxes, edges, transform, nameLength, isCompact, zoom } = drawing;
  // Only a failure scrolls an open graph. Following each running step would take the view away from the user.
  const failedName = focus?.state === 'failed' ? focus.name : undefined;
  useLayoutEffect(() => {
    const shown = boxes.find(({ step }) => step.name === focus?.name) ?? boxes.find(({ step }) => step.stage === 0);
    if (shown === undefined || viewport.current === null) return;
    const { clientWidth, clientHeight } = viewport.current;
    viewport.current.scrollTo(
      zoom * (shown.x + box.width / 2) - clientWidth / 2,
      zoom * (shown.y + box.height / 2) - clientHeight / 2,
    );
  }, [failedName, availableWidth]);
  const classes = ['graph', steps.length <= MAX_FITTED && 'fitted', isCompact && 'compact'].filter(Boolean).join(' ');
  return (
    <div ref={viewport} class={classes} role="group" aria-label="Steps" tabIndex={0}>
      <div style={{ width: px(width), height: px(height), zoom: String(zoom) }}>
        <svg width={width} height={height} aria-hidden="true">
          <g transform={transform}>
            {edges.map(({ from, to, line }) => (
              <path
                key={`${from.name} ${to.name}`}
                d={line}
                class={`edge ${to.state === 'running' ? 'flows' : `if-${to.needs[from.name]}`}`}
              >
                <title>
                  {to.name} needs {from.name} {to.needs[from.name]}
                </title>
              </path>
            ))}
          </g>
        </svg>
        {boxes.map(({ step, x, y }) => (
          <StepBox
            key={step.name}
            {...others}
            step={step}
            nameLength={nameLength}
            isCompact={isCompact}
            style={{ left: px(x), top: px(y), width: px(box.width), height: px(box.height) }}
          />
        ))}
      </div>
    </div>
  );
}

function useWidth(element: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measure = () => setWidth(Math.floor(element.current?.getBoundingClientRect().width ?? 0));
    measure();
    addEventListener('resize', measure);
    return () => removeEventListener('resize', measure);
  }, []);
  return width;
}

interface BoxProps extends Omit<Props, 'steps'> {
  readonly step: GraphStep;
  readonly nameLength: number;
  readonly isCompact: boolean;
  readonly style: Readonly<Record<string, string>>;
}

/** A step of a run links to its page, where a nested step has its own graph. In a definition, only a nested step opens. */
function StepBox({ step, jobId, durationOf, open, nameLength, isCompact, style }: BoxProps) {
  const { name, state, innerSteps, markedSucceeded } = step;
  const attributes = {
    class: `graph-step ${toneOf(shownStateOf(step))}${innerSteps ? ' nested' : ''}`,
    style,
    title: labelOf(step),
  };
  const content = (
    <>
      <span class="mono">
        {abridged(name, nameLength)}
        {innerSteps && <Icon name="open" />}
      </span>
      {state && (
        <small>
          <span aria-hidden="true">
            <OutcomeMark state={shownStateOf(step)} />
          </span>
          <span class={isCompact ? 'unseen' : undefined}>
            {stateText(step)} {!markedSucceeded && durationOf?.(name)}
          </span>
        </small>
      )}
    </>
  );
  if (innerSteps && open) {
    return (
      <button type="button" {...attributes} aria-label={`Open ${name}`} onClick={() => open(name)}>
        {content}
      </button>
    );
  }
  return (
    <a {...attributes} {...(jobId && { href: withBase(path`/jobs/${jobId}.${name}`) })}>
      {content}
    </a>
  );
}

/** A box has no room for the words "succeeded with failures". */
function stateText(step: GraphStep): string {
  if (step.markedSucceeded) return phaseText('markedSucceeded');
  const state = shownStateOf(step) ?? '';
  return state === 'succeededWithFailures' ? `${number(step.allowedFailures ?? 0)} failed` : phaseText(state);
}

function labelOf(step: GraphStep): string {
  const { name, description, innerSteps, needs, reason, always, awaitedSignal, awaitedRun, signal } = step;
  return [
    name,
    description?.trim(),
    innerSteps && `a workflow of ${counted(innerSteps, 'step')}`,
    reason,
    awaitedSignal?.prompt,
    awaitedRun && `needs ${awaitedRun.schedule} for ${awaitedDaysOf(awaitedRun)}`,
    signal && signalText(signal),
    always && 'always runs',
    ...Object.entries(needs).map(([need, end]) => `needs ${need} ${end}`),
  ]
    .filter(Boolean)
    .join('; ');
}
