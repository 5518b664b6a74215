import { decodeStatus, openEncodedStream, type EncodedStream } from '@synod/rpc';
import { services } from '@synod/wire';
import type {
  JobServiceClient,
  WireSubmissionAnswer,
  WireSubmitJobResponse,
  WireSubmitStreamResponse,
} from '@synod/wire';
import { clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../faults.js';

/** A message is sent as soon as it has this many submissions, so that a coordinator never reads too many at once. */
const FULL_MESSAGE_SUBMISSIONS = 256;
/** A message is sent as soon as it has this size, which is well below the 8 MiB limit. */
const FULL_MESSAGE_BYTES = 1024 * 1024;

/** The submission of one job, encoded as a SubmitStreamRequest. Several of these in a row are one valid message. */
export interface EncodedSubmission {
  readonly requestId: string;
  readonly bytes: Buffer;
}

interface Caller {
  resolve(response: WireSubmitJobResponse): void;
  reject(error: SynodClientError): void;
}

/**
 * One SubmitStream call that carries the jobs of several `submit` calls. The submissions of one turn of the event loop
 * share a message. The stream ends itself when all are answered, so that it never keeps the process alive.
 */
export class SharedStream {
  private readonly stream: EncodedStream;
  private readonly callers = new Map<string, Caller>();
  private unsent: Buffer[] = [];
  private unsentBytes = 0;
  private isFlushPlanned = false;
  private isEnded = false;
  /** The error with which the whole stream failed, if it did. */
  failure: SynodClientError | undefined;

  constructor(jobs: JobServiceClient, deadlineMs: number) {
    this.stream = openEncodedStream(jobs, services.JobService.service.SubmitStream, {
      deadlineMs,
      onResponse: (response) => this.answered(response),
      onClose: (error) => this.closed(error),
    });
  }

  /** Whether the stream takes more submissions. */
  get isOpen(): boolean {
    return !this.isEnded;
  }

  /** Rejects with a `SynodClientError` if this submission is refused, or if the stream fails before it is answered. */
  submit({ requestId, bytes }: EncodedSubmission): Promise<WireSubmitJobResponse> {
    this.unsent.push(bytes);
    this.unsentBytes += bytes.length;
    if (this.unsent.length >= FULL_MESSAGE_SUBMISSIONS || this.unsentBytes >= FULL_MESSAGE_BYTES) this.flush();
    else this.planFlush();
    return new Promise((resolve, reject) => this.callers.set(requestId, { resolve, reject }));
  }

  /** Takes no more submissions. The submissions so far still get their answers. */
  end(): void {
    if (this.isEnded) return;
    this.flush();
    this.isEnded = true;
    this.stream.end();
  }

  private planFlush(): void {
    if (this.isFlushPlanned) return;
    this.isFlushPlanned = true;
    setImmediate(() => {
      this.isFlushPlanned = false;
      if (this.callers.size === 0) this.end();
      else this.flush();
    });
  }

  private flush(): void {
    if (this.unsent.length > 0 && !this.isEnded) this.stream.write(Buffer.concat(this.unsent, this.unsentBytes));
    this.unsent = [];
    this.unsentBytes = 0;
  }

  private answered({ answers }: WireSubmitStreamResponse): void {
    for (const { requestId, jobIds, replayed, handlerConflict, error } of answers) {
      const caller = this.callers.get(requestId);
      this.callers.delete(requestId);
      if (error) caller?.reject(refusalOf(error));
      else caller?.resolve({ jobId: jobIds[0] ?? '', replayed, handlerConflict });
    }
    // The callers may submit their next jobs in this turn of the event loop. If none does, the stream ends.
    if (this.callers.size === 0) this.planFlush();
  }

  private closed(error: unknown): void {
    this.isEnded = true;
    if (this.callers.size === 0) return;
    this.failure = toClientError(error ?? clientError('unavailable', 'the coordinator ended the stream'));
    for (const caller of this.callers.values()) caller.reject(this.failure);
    this.callers.clear();
  }
}

/**
 * Converts the refusal of a submission to the error of a SubmitJob call, which names its job `spec`, not `specs[0]`.
 */
function refusalOf(status: NonNullable<WireSubmissionAnswer['error']>): SynodClientError {
  const { code, facts, message, cause } = toClientError(decodeStatus(status));
  const renamed = (text: string) => text.replaceAll('specs[0]', 'spec');
  const violations = facts.violations.map(({ field, description }) => ({ field: renamed(field), description }));
  return clientError(code, renamed(message), { ...facts, violations, cause });
}
