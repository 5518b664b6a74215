import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { TaskRange, TaskRanges } from '../api/types.js';
import { Field, Form } from '../components/fields.js';
import { Icon } from '../components/icon.js';
import { Failure, Loaded } from '../components/layout.js';
import { iconOf } from '../components/outcome-mark.js';
import { toneOf } from '../components/tones.js';
import { useLive } from '../live/use-live.js';
import { here, navigate, parameter } from '../shell/router.js';
import { number } from '../text/format.js';

/** A cell takes the first of these states that any of its tasks has, so that one failure in 10,000 is visible. */
const BY_URGENCY = ['failed', 'running', 'ready', 'waiting', 'cancelled', 'skipped', 'succeeded'] as const;
/** An array with more tasks than this gets a field for a task's index. */
const MAX_WITHOUT_FIELD = 250;

/** Shows an array's tasks as cells. In a large array, a cell stands for a range of tasks, and a click zooms in. */
export function TaskMap({ jobId, size }: { jobId: string; size: number }) {
  const zoom = { firstIndex: parameter('firstTask'), count: parameter('tasks') };
  const url = withQuery(path`/v1/jobs/${jobId}/tasks`, zoom);
  const live = useLive(url, ['jobs'], {
    busyMs: 2_000,
    load: (stop) => read<TaskRanges>(url, stop),
  });
  const group = useRef<HTMLDivElement>(null);
  const shownUrl = useRef(url);
  // Zooming removes the link that had the focus.
  useLayoutEffect(() => {
    if (shownUrl.current !== url) group.current?.focus();
    shownUrl.current = url;
  }, [url]);
  return (
    <div ref={group} class="stack task-map" role="group" aria-label="Tasks" tabIndex={-1}>
      <Loaded from={live}>{({ ranges }) => <Cells key={url} jobId={jobId} ranges={ranges} />}</Loaded>
      <div class="row spread">
        {size > MAX_WITHOUT_FIELD && <TaskField jobId={jobId} size={size} />}
        {zoom.firstIndex && (
          <a class="button" href={withBase(here({ firstTask: '', tasks: '' }))}>
            Show all tasks
          </a>
        )}
      </div>
    </div>
  );
}

/** The cells are one tab stop, and the arrow keys move between them. */
function Cells({ jobId, ranges }: { jobId: string; ranges: readonly TaskRange[] }) {
  const [tabStop, setTabStop] = useState(0);
  const [first] = ranges;
  const last = ranges.at(-1);
  if (first === undefined || last === undefined) return <p class="empty">There are no tasks.</p>;
  return (
    <>
      <p class="muted">
        Tasks {number(first.firstIndex)} to {number(last.firstIndex + last.size - 1)}.{' '}
        {first.size > 1
          ? `Each cell holds ${number(first.size)}. Select one to zoom in.`
          : 'Select one to see its output.'}
      </p>
      <div
        class="task-cells"
        style={{ '--characters': Math.max(...ranges.map((range) => nameOf(range).length)) }}
        onKeyDown={moveFocus}
      >
        {ranges.map((range, position) => {
          const { firstIndex, size } = range;
          const state = BY_URGENCY.find((it) => range[it] > 0);
          const to =
            size === 1 ? path`/jobs/${jobId}.${String(firstIndex)}` : here({ firstTask: firstIndex, tasks: size });
          return (
            <a
              key={firstIndex}
              class={toneOf(state)}
              href={withBase(to)}
              title={labelOf(range)}
              aria-label={labelOf(range)}
              tabIndex={position === tabStop ? 0 : -1}
              onFocus={() => setTabStop(position)}
            >
              <span>{nameOf(range)}</span>
              <Icon name={iconOf(state)} />
              {size > 1 && <Shares range={range} />}
            </a>
          );
        })}
      </div>
    </>
  );
}

function Shares({ range }: { range: TaskRange }) {
  return (
    <span class="track">
      {range.succeeded > 0 && <i class="good" style={{ width: `${(100 * range.succeeded) / range.size}%` }} />}
      {range.failed > 0 && <i class="bad" style={{ width: `${(100 * range.failed) / range.size}%` }} />}
    </span>
  );
}

function nameOf({ firstIndex, workerId, item }: TaskRange): string {
  if (item !== undefined) return `${number(firstIndex)} ${item}`;
  return workerId ?? number(firstIndex);
}

function labelOf(range: TaskRange): string {
  const { firstIndex, size, workerId, item } = range;
  const states = BY_URGENCY.filter((state) => range[state] > 0);
  if (size === 1)
    return `Task ${number(firstIndex)}${item ? ` (${item})` : ''}${workerId ? ` on ${workerId}` : ''}: ${states.join()}`;
  const counts = states.map((state) => `${number(range[state])} ${state}`);
  return `Tasks ${number(firstIndex)} to ${number(firstIndex + size - 1)}: ${counts.join(', ')}`;
}

function moveFocus(event: KeyboardEvent): void {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  const cells = [...(event.currentTarget as HTMLElement).querySelectorAll('a')];
  const columns = cells.filter(({ offsetTop }) => offsetTop === cells[0]?.offsetTop).length;
  const current = cells.findIndex((cell) => cell === event.target);
  const targets: Readonly<Record<string, number>> = {
    ArrowLeft: current - 1,
    ArrowRight: current + 1,
    ArrowUp: current - columns,
    ArrowDown: current + columns,
    Home: 0,
    End: cells.length - 1,
  };
  const target = targets[event.key];
  if (target === undefined) return;
  event.preventDefault();
  cells[target]?.focus();
}

function TaskField({ jobId, size }: { jobId: string; size: number }) {
  const [text, setText] = useState('');
  const [error, setError] = useState<string>();
  const open = () => {
    const index = text.replace(/[\s,]/g, '');
    if (/^\d+$/.test(index) && Number(index) < size) navigate(path`/jobs/${jobId}.${index}`);
    else setError(`Enter an index from 0 to ${number(size - 1)}.`);
  };
  return (
    <Form class="row" submit={open}>
      <Field label="Task index" placeholder="Task index" type="search" value={text} set={setText} />
      <button>Open task</button>
      <Failure text={error} />
    </Form>
  );
}
