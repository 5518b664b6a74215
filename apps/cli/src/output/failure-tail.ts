import type { Attempt } from '@synod/client';

const MOST_LINES = 10;

export interface OutputTail {
  readonly stream: 'stderr' | 'stdout';
  readonly lines: readonly string[];
}

/**
 * Returns the last lines that a failed attempt wrote to stderr, or to stdout if stderr is empty. Returns undefined if
 * the attempt didn't fail or wrote nothing.
 */
export function failureTail(attempt: Attempt | undefined): OutputTail | undefined {
  return attempt?.state === 'failed' || attempt?.state === 'timedOut' ? outputTail(attempt) : undefined;
}

/** Like {@link failureTail}, however the attempt ended. */
export function outputTail(attempt: Attempt): OutputTail | undefined {
  for (const stream of ['stderr', 'stdout'] as const) {
    const text = Buffer.from(stream === 'stderr' ? attempt.stderrTail : attempt.stdoutTail).toString('utf8');
    if (text.trim() !== '') return { stream, lines: text.trimEnd().split('\n').slice(-MOST_LINES) };
  }
  return undefined;
}
