import type { Deadline, Metadata } from '@grpc/grpc-js';
import type { Identity } from '@synod/base';
import { callerIdentity } from './caller.js';

/** The properties and methods that all kinds of grpc-js server call have in common. */
interface AnyServerCall {
  readonly cancelled: boolean;
  readonly metadata: Metadata;
  getPeer(): string;
  getDeadline(): Deadline;
  once(event: 'cancelled', listener: () => void): unknown;
  /**
   * The identity in the caller's TLS certificate. Not set on grpc-js calls, whose certificate is read by
   * `callerIdentity` instead.
   */
  readonly identity?: Identity | undefined;
}

/** Gives a handler the details of its call: caller, deadline, metadata and cancellation. */
export class CallContext {
  #controller: AbortController | undefined;
  readonly #call: AnyServerCall;
  readonly #fail: (error: unknown) => void;

  constructor(call: AnyServerCall, fail: (error: unknown) => void) {
    this.#call = call;
    this.#fail = fail;
  }

  /** Aborts when the client cancels, the connection breaks or the deadline passes. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      const controller = new AbortController();
      this.#controller = controller;
      if (this.#call.cancelled) controller.abort();
      else this.#call.once('cancelled', () => controller.abort());
    }
    return this.#controller.signal;
  }

  /** Calls `listener` when the call ends, whether or not it was answered. Cheaper than {@link signal}. */
  onEnd(listener: () => void): void {
    if (this.#call.cancelled) listener();
    else this.#call.once('cancelled', listener);
  }

  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  /** The call's deadline in Unix milliseconds by this host's clock, or Infinity if the client set no deadline. */
  get deadlineMs(): number {
    const deadline = this.#call.getDeadline();
    return deadline instanceof Date ? deadline.getTime() : deadline;
  }

  /** Milliseconds until the deadline, 0 when it has passed. */
  get remainingMs(): number {
    return Math.max(0, this.deadlineMs - Date.now());
  }

  /** Address of the client. */
  get peer(): string {
    return this.#call.getPeer();
  }

  /** The identity in the client's certificate. Undefined without a certificate, or if it states no identity. */
  get identity(): Identity | undefined {
    return 'identity' in this.#call ? this.#call.identity : callerIdentity(this.#call);
  }

  get metadata(): Metadata {
    return this.#call.metadata;
  }

  /**
   * Ends the call with this error, as if the handler had thrown it. A streaming handler uses this to fail its stream
   * after the handler function has returned.
   */
  fail(error: unknown): void {
    this.#fail(error);
  }
}
