import type { Attempt } from '@synod/client';

const MOST_LINES = 10;

/** The last lines that a failed attempt wrote to stderr, or to stdout where that is all there is; undefined when it said nothing, or has not failed. */
export function failureTail(
  attempt: Attempt | undefined,
): { readonly stream: 'stderr' | 'stdout'; readonly lines: readonly string[] } | undefined {
  if (attempt?.state !== 'failed' && attempt?.state !== 'timedOut') return undefined;
  for (const stream of ['stderr', 'stdout'] as const) {
    const text = Buffer.from(stream === 'stderr' ? attempt.stderrTail : attempt.stdoutTail).toString('utf8');
    if (text.trim() !== '') return { stream, lines: text.trimEnd().split('\n').slice(-MOST_LINES) };
  }
  return undefined;
}
