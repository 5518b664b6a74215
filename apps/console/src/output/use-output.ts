import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { isTransient, messageOf } from '../api/problem.js';
import { read } from '../api/requests.js';
import type { Lines } from '../api/types.js';
import { isWatching } from '../live/changes.js';
import { edgeOf, extended, linesOf, PAGE_LINES, queryFrom, windowOf } from './output-window.js';
import type { Direction, OutputWindow, OutputPosition } from './output-window.js';

const POLL_MS = 1_000;

/** The part of the output that the user asked to see. Passing a new object always reloads the lines. */
export interface View {
  /** `stdout`, `stderr`, or an empty string for both. */
  readonly stream: string;
  readonly search: string;
  readonly at: 'start' | 'end' | OutputPosition;
}

interface State {
  /** The output lines that are on screen, and the selection (stream and search text) for which they were loaded. */
  readonly shown?: { readonly view: View; readonly window: OutputWindow };
  readonly error?: unknown;
  readonly isBusy: boolean;
}

/**
 * Loads an attempt's output page by page, and polls for new lines while the user is scrolled to the bottom. Without an
 * attempt, loads the output of the job's children.
 */
export function useOutput(jobId: string, attempt: number | undefined, view: View, isAtBottom: boolean) {
  const [state, setState] = useState<State>({ isBusy: true });
  const stop = useRef(new AbortController());
  const window = state.shown?.view === view ? state.shown.window : undefined;

  const run = (
    work: (ask: (from: OutputPosition | undefined, direction: Direction) => Promise<Lines>) => Promise<OutputWindow>,
  ) => {
    stop.current.abort();
    const { signal } = (stop.current = new AbortController());
    const of = { attempt, stream: view.stream, search: view.search };
    setState((before) => ({ ...before, isBusy: true }));
    work((from, direction) =>
      read(withQuery(path`/v1/jobs/${jobId}/lines`, { ...of, ...queryFrom(from, direction) }), signal),
    ).then(
      (next) => signal.aborted || setState({ shown: { view, window: next }, isBusy: false }),
      (error: unknown) => signal.aborted || setState((before) => ({ ...before, error, isBusy: false })),
    );
  };
  const onwards = view.at === 'end' ? 'earlier' : 'later';
  const place = typeof view.at === 'string' ? undefined : view.at;
  const open = () => run(async (ask) => windowOf(await ask(place, onwards), onwards, place === undefined));
  const extend = (direction: Direction) => {
    if (window === undefined || state.isBusy) return;
    run(async (ask) => extended(window, await ask(edgeOf(window, direction), direction), direction));
  };
  const follow = (before: OutputWindow) =>
    run(async (ask) => {
      // Any running child job can add lines, not only the last one, so reload the last page.
      if (attempt === undefined) return windowOf(await ask(undefined, 'earlier'), 'earlier', true);
      const answer = await ask(edgeOf(before, 'later'), 'later');
      // More than a page of output arrived since the last poll. Jump to the last page instead of falling further
      // behind.
      if (answer.more && view.search === '') return windowOf(await ask(undefined, 'earlier'), 'earlier', true);
      return extended(before, answer, 'later');
    });

  useLayoutEffect(() => {
    open();
    return () => stop.current.abort();
  }, [view]);

  // Each request searches only part of the output, so keep requesting until a full page of matches is found.
  const hasMore = onwards === 'earlier' ? window?.hasEarlier : window?.hasLater;
  const isSearching =
    view.search !== '' && window !== undefined && hasMore === true && linesOf(window).length < PAGE_LINES;
  const isFollowing = window !== undefined && !window.hasEnded && !window.hasLater && isAtBottom && isWatching.value;
  useEffect(() => {
    const hasFailed = state.error !== undefined;
    if (state.isBusy || (hasFailed && !(isTransient(state.error) && isWatching.peek()))) return undefined;
    const next = () => (window === undefined ? open() : isSearching ? extend(onwards) : isFollowing && follow(window));
    const timer = setTimeout(next, isSearching && !hasFailed ? 0 : POLL_MS);
    return () => clearTimeout(timer);
  }, [state, isFollowing, isWatching.value]);

  const error = state.error === undefined ? undefined : messageOf(state.error);
  return { shown: state.shown, error, extend, isSearching, isFollowing };
}
