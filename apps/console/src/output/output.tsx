import { useState } from 'preact/hooks';
import { current } from '../api/coordinators.js';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Line } from '../api/types.js';
import { Choice, Field, Form } from '../components/fields.js';
import { Card, Loaded } from '../components/layout.js';
import { navigate } from '../shell/router.js';
import { size } from '../text/format.js';
import { LineList } from './line-list.js';
import { edgeOf, linesOf, type OutputPosition, type OutputWindow } from './output-window.js';
import { useOutput, type View } from './use-output.js';

const STREAMS = { '': 'Both', stdout: 'stdout', stderr: 'stderr' };
const STEPS = 1_000;
/** Output of up to this many lines gets no position slider, which would look like a full progress bar. */
const SHORT_OUTPUT_LINES = 100;
const NOWHERE: OutputPosition = { stdout: 0, stderr: 0 };

/** The output viewer for one attempt, or without `attempt` for the children of a job. It opens at the last lines. */
export function Output({ jobId, attempt, title }: { jobId: string; attempt?: number; title: string }) {
  const [view, setView] = useState<View>({ stream: '', search: '', at: 'end' });
  const [typed, setTyped] = useState('');
  const [sight, setSight] = useState<{ top?: Line | undefined; isAtBottom: boolean }>({ isAtBottom: true });
  const { shown, error, extend, isSearching, isFollowing } = useOutput(jobId, attempt, view, sight.isAtBottom);
  const sizes = shown?.window.size ?? NOWHERE;
  const bytes = ({ stdout, stderr }: OutputPosition) =>
    (view.stream === 'stderr' ? 0 : stdout) + (view.stream === 'stdout' ? 0 : stderr);
  const type = (text: string) => {
    setTyped(text);
    if (text === '' && view.search !== '') setView({ ...view, search: '', at: 'end' });
  };
  // Shows the output around a line. The line's position is an offset in either stdout or stderr, so switch the view to
  // that stream. The context of a child job's line is on that child's page.
  const showAround = ({ part, attempt: childAttempt, stream = 'stdout', position }: Line) => {
    if (part === undefined) setView({ stream, search: '', at: { ...NOWHERE, [stream]: Number(position) } });
    else navigate(withQuery(path`/jobs/${jobId}.${part}`, { attempt: childAttempt }));
  };
  const share = sight.isAtBottom ? 1 : Number(sight.top?.position ?? 0) / (sizes[sight.top?.stream ?? 'stdout'] || 1);
  const searchedTo = shown && edgeOf(shown.window, view.at === 'end' ? 'earlier' : 'later');
  const downloadQuery = { attempt, stream: view.stream, lossless: 'false' };
  const download = current.value + withBase(withQuery(path`/v1/jobs/${jobId}/logs`, downloadQuery));
  const progress = (isSearching ? `Searching at ${size(bytes(searchedTo ?? NOWHERE))} of ` : '') + size(bytes(sizes));
  const actions = (
    <>
      <span class="muted">
        {attempt === undefined ? (isSearching ? 'Searching all child jobs' : 'All child jobs') : progress}
        {isFollowing && ', following'}
      </span>
      <a class="button small" href={download} download={`${jobId}.log`} target="_blank" rel="noreferrer">
        Download
      </a>
    </>
  );
  return (
    <Card title={title} actions={actions}>
      <Form class="row output-search" submit={() => setView({ ...view, search: typed, at: 'end' })}>
        <Field
          label="Search the output"
          type="search"
          placeholder="Only lines with this text"
          value={typed}
          set={type}
        />
        <button>Search</button>
        <Choice
          label="Stream"
          options={STREAMS}
          value={view.stream}
          set={(stream) => setView({ ...view, stream, at: 'end' })}
        />
      </Form>
      <Loaded from={{ data: shown, error }}>
        {(it) => (
          <LineList
            {...it}
            marked={typed}
            extend={extend}
            showAround={showAround}
            onMoved={(top, isAtBottom) => setSight({ top, isAtBottom })}
          />
        )}
      </Loaded>
      {(view.at !== 'end' || (shown && isLong(shown.window))) && (
        <PositionSlider
          share={share}
          sizes={attempt === undefined ? undefined : sizes}
          go={(at) => setView({ ...view, at })}
        />
      )}
    </Card>
  );
}

function isLong(output: OutputWindow): boolean {
  return output.hasEarlier || output.hasLater || linesOf(output).length > SHORT_OUTPUT_LINES;
}

interface SliderProps {
  readonly share: number;
  /** Undefined if the size of the output is unknown. Then only the start and the end can be chosen. */
  readonly sizes: OutputPosition | undefined;
  readonly go: (at: View['at']) => void;
}

function PositionSlider({ share, sizes, go }: SliderProps) {
  // The slider value that the user chose. It is shown instead of the real scroll position while the slider has the
  // focus. Otherwise the slider would snap back when the output is short, because several slider values then lead to
  // the same line.
  const [chosen, setChosen] = useState<number | undefined>(undefined);
  const value = chosen ?? Math.round(share * STEPS);
  const jump = (step: number) => {
    const part = (bytes = 0) => Math.floor((bytes * step) / STEPS);
    go(step === 0 ? 'start' : step === STEPS ? 'end' : { stdout: part(sizes?.stdout), stderr: part(sizes?.stderr) });
  };
  return (
    <div class="row">
      <button class="small" onClick={() => go('start')}>
        Start
      </button>
      {sizes && (
        <input
          class="grow"
          type="range"
          aria-label="Place in the output"
          aria-valuetext={`${(100 * value) / STEPS} %`}
          max={STEPS}
          value={value}
          onInput={(event) => setChosen(event.currentTarget.valueAsNumber)}
          onChange={(event) => jump(event.currentTarget.valueAsNumber)}
          onBlur={() => setChosen(undefined)}
        />
      )}
      <button class="small" onClick={() => go('end')}>
        End
      </button>
    </div>
  );
}
