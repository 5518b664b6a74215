import { randomUUID } from 'node:crypto';
import type { WriteIdentity } from '@synod/rpc';
import { clientError, type SynodClientError, type SynodClientErrorCode } from '../errors.js';
import { mayHaveTakenEffect } from './faults.js';
import type { Stamps } from './stamps.js';

/** A coordinator answers a retry with one of these codes only once no earlier try can take effect. */
const DEFINITE_CODES: ReadonlySet<SynodClientErrorCode> = new Set([
  'invalidArgument',
  'notFound',
  'failedPrecondition',
  'aborted',
  'resourceExhausted',
]);

/** The tries of one write, which the cluster lets take effect at most once (ADR 0103). */
export class Write {
  /** Set before the first try. It must not change while the write is in doubt. */
  stamp = '';
  /** Set while the write keeps the permit of its first try. */
  releaseTurn: (() => void) | undefined;
  private readonly id = randomUUID();
  private doubtfulTries = 0;
  /** Whether a coordinator has refused the write since the last doubtful try, which can then have no effect. */
  private isRefused = false;

  /** `idempotencyKey` is set if the caller can repeat the write safely under that key. */
  constructor(
    private readonly stamps: Stamps,
    private readonly idempotencyKey?: string,
  ) {}

  /** Whether a try has failed with an unknown outcome. All further tries are then retries. */
  get isInDoubt(): boolean {
    return this.doubtfulTries > 0;
  }

  /** The identity of the next try. */
  get identity(): WriteIdentity {
    return { id: this.id, stamp: this.stamp, tryNumber: this.doubtfulTries + 1 };
  }

  /** Records a try that was sent and has failed. Returns false if no further try could learn the write's outcome. */
  tryFailed(fault: SynodClientError): boolean {
    if (mayHaveTakenEffect(fault) || fault.code === 'cancelled') {
      this.doubtfulTries += 1;
      this.isRefused = false;
    } else if (DEFINITE_CODES.has(fault.code) && fault.facts.reason !== 'OVERLOADED') {
      this.isRefused = true;
    }
    if (fault.facts.reason !== 'WRITE_EXPIRED') return fault.facts.reason !== 'WRITE_ANSWER_UNKNOWN';
    this.stamps.refused(this.stamp);
    return !this.isInDoubt;
  }

  /** Returns the error for a caller whose write has ended with this fault. */
  errorOf(fault: SynodClientError): SynodClientError {
    return this.isInDoubt && !this.isRefused ? unknownOutcomeError(fault, this.idempotencyKey) : fault;
  }
}

export function unknownOutcomeError(fault: SynodClientError, idempotencyKey?: string): SynodClientError {
  const message =
    idempotencyKey === undefined
      ? `the call failed, but may have taken effect: check before you repeat it (${fault.message})`
      : `${fault.message.replace(/\.$/, '')}; it may have been taken all the same: repeat it with the idempotency key ${idempotencyKey}`;
  // The cause of an aborted call is its signal's reason.
  const cause = fault.code === 'cancelled' ? fault.cause : fault;
  return clientError(fault.code, message, { ...fault.facts, mayHaveTakenEffect: true, idempotencyKey, cause });
}
