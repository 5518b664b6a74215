import { join } from 'node:path';
import type { AttemptEnd, AttemptRef, AttemptReport, RetryAdvice } from '@synod/jobs';
import { OUTPUT_LOST } from '@synod/wire/limits';
import type { AttemptEnding, AttemptProcess, HostFault } from '../protocol/guard-protocol.js';
import { readTail } from '../output/segments.js';

/** How many trailing bytes of each output stream go into an attempt's end report. */
export const TAIL_BYTES = 4_096;

/** How an attempt ended, together with what only the agent knows, because only the agent uses the value store. */
export interface ReportedEnding
  extends
    Omit<AttemptEnding, 'errorType' | 'result'>,
    Pick<AttemptEnd, 'resultRef' | 'outputs' | 'waitsForValueStore'> {
  readonly result?: string | undefined;
  readonly errorType?: HostFault | 'outputMissing' | 'valueMissing' | 'valueDamaged' | 'valueExpired';
  /** Set if the job is to fail even though it has tries left. */
  readonly isFinal?: true;
}

const NO_RETRY: RetryAdvice = { isFinal: true, isRequested: false, delayMs: undefined, defaultPolicy: undefined };

/** The last bytes of an attempt's stdout and stderr, in base64. */
export interface Tails {
  readonly stdoutTail: string;
  readonly stderrTail: string;
}

export const NO_TAILS: Tails = { stdoutTail: '', stderrTail: '' };

/** Reads the last bytes of an attempt's stdout and stderr from its directory. */
export function tailsIn(root: string): Tails {
  const tail = (stream: string): string => readTail(join(root, stream), TAIL_BYTES).toString('base64');
  return { stdoutTail: tail('stdout'), stderrTail: tail('stderr') };
}

export function startReport(ref: AttemptRef, { startedAtMs, imageDigest }: AttemptProcess): AttemptReport {
  return withDigest({ ...ref, startedAtMs, finishedAtMs: undefined, end: undefined }, imageDigest);
}

export function endReport(ref: AttemptRef, ending: ReportedEnding, tails: Tails): AttemptReport {
  // If the job succeeded but some output couldn't be written, say so in the report. The output files normally record
  // such a gap themselves, but that fails when the disk is completely full.
  const lostOutput = ending.outcome === 'succeeded' && ending.tails !== undefined;
  const errorType = lostOutput ? OUTPUT_LOST : ending.errorType;
  const end: AttemptEnd = {
    outcome: ending.outcome,
    exitCode: ending.exitCode ?? undefined,
    signal: ending.signal,
    message: ending.message,
    result: ending.result ?? '',
    ...(errorType === undefined ? {} : { errorType }),
    ...(ending.snoozeMs === undefined ? {} : { snoozeMs: ending.snoozeMs }),
    ...(ending.resultRef === undefined ? {} : { resultRef: ending.resultRef }),
    ...(ending.resultMasked === undefined ? {} : { resultMasked: ending.resultMasked }),
    ...(ending.outputs === undefined ? {} : { outputs: ending.outputs }),
    ...(ending.waitsForValueStore ? { waitsForValueStore: true } : {}),
    stdoutTail: ending.tails?.stdout ?? tails.stdoutTail,
    stderrTail: ending.tails?.stderr ?? tails.stderrTail,
  };
  const report = { ...ref, startedAtMs: ending.startedAtMs ?? undefined, finishedAtMs: ending.finishedAtMs, end };
  if (ending.isFinal) return { ...report, retryAdvice: NO_RETRY };
  return withDigest(ending.causedByHost ? { ...report, causedByHost: true } : report, ending.imageDigest);
}

function withDigest(report: AttemptReport, imageDigest: string | undefined): AttemptReport {
  return imageDigest === undefined ? report : { ...report, imageDigest };
}
