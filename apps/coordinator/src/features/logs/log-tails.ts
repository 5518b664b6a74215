import { randomUUID } from 'node:crypto';
import type { Timers } from '@synod/base';
import { apiError } from '@synod/rpc';
import type { WireGetJobLogsResponse } from '@synod/wire';
import type { AgentSession } from '../workers/index.js';

/** Selects the part of an attempt's log to read. */
export interface TailRequest {
  readonly jobId: string;
  readonly attempt: number;
  readonly follow: boolean;
  readonly stdoutPosition: number;
  readonly stderrPosition: number;
  /** If true, the worker slows the job down when the client falls behind, instead of dropping output. */
  readonly lossless: boolean;
  /** If true, the worker may send only the last part of stdout and of stderr. */
  readonly endsOnly?: boolean;
  /** True if the reader is this coordinator's archive, for which a handler may wait before it logs more. */
  readonly forArchive?: boolean;
}

/** A job's output, as a worker streams it to this coordinator over a PushLogs call. */
export interface PushedLog {
  readonly chunks: AsyncIterator<WireGetJobLogsResponse>;
  /**
   * Ends the worker's PushLogs call. Call it when reading stops, with `complete` set to true if the whole log was read.
   */
  readonly release: (complete: boolean) => void;
}

interface OpenTail {
  readonly resolve: (log: PushedLog | undefined) => void;
}

/** How long to wait for a worker to open its PushLogs stream, after asking the worker for a job's output. */
const OPEN_TIMEOUT_MS = 5_000;
/** The most log streams that can be read through this coordinator at once. */
const MAX_TAILS = 2_000;
const RETRY_AFTER_MS = 1_000;

/**
 * Relays job output from workers to the clients that read it. For each read, the worker opens a PushLogs stream to this
 * coordinator, and this class hands that stream to the reader. Nothing is buffered here, so a slow reader slows only
 * its own stream. When a reader disconnects, the worker's stream is ended, even if no output is arriving.
 */
export class LogTails {
  private readonly open = new Map<string, OpenTail>();
  private tails = 0;

  constructor(private readonly timers: Timers) {}

  /**
   * The number of job logs that clients are reading through this coordinator, including reads for which the worker has
   * not opened its stream yet.
   */
  get count(): number {
    return this.tails;
  }

  /** Streams a log from the worker of `session` until the log ends or `signal` aborts. */
  async *read(
    session: Pick<AgentSession, 'tail'>,
    tail: TailRequest,
    signal: AbortSignal,
  ): AsyncGenerator<WireGetJobLogsResponse> {
    if (this.tails >= MAX_TAILS) {
      throw apiError('TOO_MANY_LOG_READERS', 'too many logs are read here; try again later', {
        retryAfterMs: RETRY_AFTER_MS,
      });
    }
    this.tails += 1;
    try {
      const log = await this.request(session, tail, signal);
      if (log !== undefined) yield* pullChunks(log, signal);
    } finally {
      this.tails -= 1;
    }
  }

  /** Hands a worker's stream to the reader that waits for `tailId`. Returns false if no reader is waiting. */
  attach(tailId: string, log: PushedLog): boolean {
    const tail = this.open.get(tailId);
    tail?.resolve(log);
    return tail !== undefined;
  }

  /** Asks the worker to open a log stream. Resolves to undefined if `signal` aborts first. */
  private request(
    session: Pick<AgentSession, 'tail'>,
    tail: TailRequest,
    signal: AbortSignal,
  ): Promise<PushedLog | undefined> {
    if (signal.aborted) return Promise.resolve(undefined);
    // The id is random so that another worker can't guess it and push forged output.
    const tailId = randomUUID();
    return new Promise((resolve, reject) => {
      const settle = (act: () => void): void => {
        cancelTimeout();
        stopWatchingSession();
        signal.removeEventListener('abort', abandon);
        this.open.delete(tailId);
        act();
      };
      const abandon = (): void => {
        settle(() => {
          resolve(undefined);
        });
      };
      const giveUp = (): void => {
        settle(() => {
          reject(apiError('WORKER_SILENT', 'the worker did not send the log in time; try again'));
        });
      };
      const cancelTimeout = this.timers.after(OPEN_TIMEOUT_MS, giveUp);
      signal.addEventListener('abort', abandon);
      this.open.set(tailId, {
        resolve: (log) => {
          settle(() => {
            resolve(log);
          });
        },
      });
      const request = {
        tailId,
        jobId: tail.jobId,
        ...(tail.forArchive && { forArchive: true }),
        attempt: tail.attempt,
        follow: tail.follow,
        lossless: tail.lossless,
        endsOnly: tail.endsOnly,
        stdoutPosition: String(tail.stdoutPosition),
        stderrPosition: String(tail.stderrPosition),
      };
      // A worker that replaces its session, as it does before it stops, ignores the requests of the old one.
      const stopWatchingSession = session.tail(request, giveUp);
    });
  }
}

/**
 * Yields the chunks that a worker pushes, until its stream ends. Aborting `signal` takes effect even while waiting for
 * a chunk, because a job may print nothing for days.
 */
async function* pullChunks(
  { chunks, release }: PushedLog,
  signal: AbortSignal,
): AsyncGenerator<WireGetJobLogsResponse> {
  let stopWaiting: () => void = () => undefined;
  const abort = (): void => {
    stopWaiting();
  };
  signal.addEventListener('abort', abort);
  let complete = false;
  try {
    while (!signal.aborted) {
      const next = await new Promise<IteratorResult<WireGetJobLogsResponse, unknown> | undefined>((resolve, reject) => {
        stopWaiting = () => {
          resolve(undefined);
        };
        chunks.next().then(resolve, reject);
      });
      if (next === undefined) return;
      if (next.done === true) {
        complete = true;
        return;
      }
      yield next.value;
    }
  } finally {
    signal.removeEventListener('abort', abort);
    release(complete);
  }
}
