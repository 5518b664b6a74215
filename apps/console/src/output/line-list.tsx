import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { Line } from '../api/types.js';
import { clockOf } from '../text/times.js';
import { readable, splitAt } from './line-text.js';
import { keyOf, linesOf, type Direction, type OutputWindow } from './output-window.js';
import type { View } from './use-output.js';

/** More lines are loaded when the user scrolls within this distance of the top or bottom. */
const NEAR_PIXELS = 200;
/** The space left above a line that the user jumped to. */
const CONTEXT_PIXELS = 80;

interface Props {
  readonly view: View;
  readonly window: OutputWindow;
  readonly marked: string;
  readonly extend: (direction: Direction) => void;
  readonly showAround: (line: Line) => void;
  /** Called when the scroll position changes. `top` is the first visible line. */
  readonly onMoved: (top: Line | undefined, isAtBottom: boolean) => void;
}

/** A scrolling list of output lines. It keeps the visible lines in place while others are added or dropped. */
export function LineList({ view, window, marked, extend, showAround, onMoved }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const held = useRef<{ view?: View; row?: HTMLElement | undefined; rowTop: number; sticks: boolean }>({
    rowTop: 0,
    sticks: false,
  });
  const lines = linesOf(window);
  const trackScroll = (element: HTMLElement) => {
    const { scrollTop, scrollHeight, clientHeight } = element;
    const all = [...element.querySelectorAll<HTMLElement>('.line')];
    const index = all.findIndex((row) => row.offsetTop + row.offsetHeight > scrollTop);
    const below = scrollHeight - scrollTop - clientHeight;
    held.current = { view, row: all[index], rowTop: all[index]?.offsetTop ?? 0, sticks: below < 4 && !window.hasLater };
    onMoved(lines[index], held.current.sticks);
    if (window.hasEarlier && scrollTop < NEAR_PIXELS) extend('earlier');
    else if (window.hasLater && below < NEAR_PIXELS) extend('later');
  };
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null) return;
    const { row, rowTop, sticks } = held.current;
    if (held.current.view !== view) element.scrollTop = view.at === 'end' ? element.scrollHeight : 0;
    else if (sticks) element.scrollTop = element.scrollHeight;
    else if (row?.isConnected)
      element.scrollTop += row.offsetTop - rowTop - (element.scrollTop === 0 ? CONTEXT_PIXELS : 0);
    trackScroll(element);
  }, [window]);
  const rows = useMemo(
    () =>
      lines.map((line) => (
        <Row key={keyOf(line)} line={line} marked={marked} showAround={view.search === '' ? undefined : showAround} />
      )),
    [window, marked],
  );
  const nothing = view.search !== '' ? 'No line has this text.' : window.hasEnded ? 'No output.' : 'No output yet.';
  return (
    <div
      ref={box}
      class="output"
      role="log"
      aria-live="off"
      aria-label="Lines"
      tabIndex={0}
      onScroll={(event) => trackScroll(event.currentTarget)}
    >
      {window.isTruncated && !window.hasEarlier && <p class="empty">Earlier output is no longer kept.</p>}
      {rows}
      {lines.length === 0 && <p class="empty">{window.hasEarlier || window.hasLater ? 'Looking…' : nothing}</p>}
    </div>
  );
}

function Row({
  line,
  marked,
  showAround,
}: {
  line: Line;
  marked: string;
  showAround: Props['showAround'] | undefined;
}) {
  return (
    <div class={`line ${line.stream}`}>
      {line.timeMs && <span class="stamp">{clockOf(line.timeMs)}</span>}
      {line.part && <span class="part">{line.part}</span>}
      <samp>
        {splitAt(readable(line.text), marked).map((part, index) => (index % 2 === 0 ? part : <mark>{part}</mark>))}
      </samp>
      {showAround && (
        <button class="small" onClick={() => showAround(line)}>
          In context
        </button>
      )}
    </div>
  );
}
