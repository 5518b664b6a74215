import { callUnary, ConcurrencyLimiter } from '@synod/rpc';
import type { WireSubmitJobResponse } from '@synod/wire';
import type { CallOptions, Calls, OnceOptions } from '../connection/calls.js';
import type { Coordinator } from '../connection/channels.js';
import { LargeCalls } from '../connection/large-calls.js';
import { SHORT_WAIT_MS } from '../waiting/wait.js';
import { decodeSubmission, encodeSubmission } from './encoded-submission.js';
import type { EncodedSubmission, SingleJobRequest } from './encoded-submission.js';
import { warnOfSubmission } from './submission-warnings.js';
import { SharedStream } from './shared-stream.js';
import { STREAMED_END, type WithStreamedEnd } from './streamed-end.js';
import { submitInTurn } from './submit-in-turn.js';
import { submitResultOf, type SubmitResult } from './submit-results.js';

/**
 * The most first tries in progress. The other calls of a burst wait for their turn, because the timeout of a try is
 * meant to find a coordinator that hangs, and must not be spent in a queue. A coordinator works on half as many
 * submissions of one stream, so it always has the next ones at hand.
 */
const MAX_FIRST_TRIES = 512;

/**
 * Sends the jobs of `client.submit` and `client.run`. Each call makes its first try on the client's stream, and keeps
 * its own deadline, signal and retries. Retries and large jobs are SubmitJob calls.
 */
export class SingleJobs {
  private readonly firstTries = new ConcurrencyLimiter(MAX_FIRST_TRIES);
  private stream: SharedStream | undefined;
  private lastRequestId = 0;
  /** The jobs on the stream take turns among themselves, so that they keep their order, and wait for no other call. */
  private readonly largeOnStream: LargeCalls;

  constructor(private readonly calls: Calls) {
    this.largeOnStream = new LargeCalls(calls, { keepsOrder: true });
  }

  /** @throws SynodClientError */
  async submit(request: SingleJobRequest, options: CallOptions & WithStreamedEnd): Promise<SubmitResult> {
    this.lastRequestId += 1;
    // Encode the job at once, because the caller may change its spec after the call.
    const submission = encodeSubmission(request, this.lastRequestId, options[STREAMED_END] ? SHORT_WAIT_MS : 0);
    const response = await (submission === undefined
      ? submitInTurn(this.calls, request, options, ({ jobs }, once, sent) => callUnary(jobs, 'submitJob', sent, once))
      : this.submitOnStream(submission, options));
    return submitResultOf(warnOfSubmission(response));
  }

  close(): void {
    this.stream?.retire();
  }

  private submitOnStream(
    submission: EncodedSubmission,
    options: CallOptions & WithStreamedEnd,
  ): Promise<WireSubmitJobResponse> {
    const { deadlineMs, signal } = options;
    let isFirstTry = true;
    const submit = (coordinator: Coordinator, once: OnceOptions) => {
      if (!isFirstTry) return callUnary(coordinator.jobs, 'submitJob', decodeSubmission(submission), once);
      isFirstTry = false;
      return this.firstTry(coordinator, submission, once, options);
    };
    const tryOptions = { deadlineMs, signal, firstTries: this.firstTries };
    return this.largeOnStream.inTurn(submission.bytes.length, tryOptions, (inTurn) =>
      this.calls.write(submit, inTurn, submission.idempotencyKey),
    );
  }

  private async firstTry(
    coordinator: Coordinator,
    submission: EncodedSubmission,
    { deadlineMs: timeoutMs, identity }: OnceOptions,
    { [STREAMED_END]: streamedEnd }: WithStreamedEnd,
  ): Promise<WireSubmitJobResponse> {
    const { response, end } = await this.streamTo(coordinator).submit(submission, timeoutMs, identity?.stamp);
    const job = end?.catch(() => {
      this.calls.channels.moveOnFrom(coordinator);
      return null;
    });
    if (streamedEnd && job) streamedEnd.expected = { jobId: response.jobId, job };
    return response;
  }

  private streamTo(coordinator: Coordinator): SharedStream {
    const { address } = coordinator;
    if (this.stream?.isOpen === true && this.stream.address === address) return this.stream;
    const { channels, time, stamps } = this.calls;
    this.stream?.retire();
    this.stream = new SharedStream(coordinator, time, stamps, (hint) => void channels.followHint(hint, address));
    return this.stream;
  }
}
