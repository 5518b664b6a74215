import type { WireGetJobLogsResponseInput, WirePushLogsRequestInput, WireTailLogs } from '@synod/wire';

/**
 * The most bytes of job output in one message. Although messages are written one at a time, about 2 MiB can pile up for
 * a slow client: 1 MiB in the buffer of grpc-js, and 1 MiB in transit.
 */
const CHUNK_BYTES = 64 * 1024;
/**
 * The most job logs that this worker streams at once. The worker ignores further requests, and the requesting
 * coordinator then times out after a few seconds.
 */
const MAX_TAILS = 256;

/** One reader's position in the log of an attempt. */
export interface LogReading {
  /**
   * Whether the attempt may still write more output. Call it before `next`: if it returns false and `next` then returns
   * nothing, the whole log has been read.
   */
  isActive(): boolean;
  /** Returns the next chunk and advances past it, or undefined if no data is available yet. */
  next(maxBytes: number): WireGetJobLogsResponseInput | undefined;
  /** Calls `wake` when more output may be available. Returns a function that unsubscribes. */
  onChange(wake: () => void): () => void;
  /** Called when the coordinator has confirmed that it got every chunk. */
  confirm?(): void;
  close?(): void;
}

/** The subset of the gRPC log stream used here. */
export interface PushStream {
  write(message: WirePushLogsRequestInput, sent: () => void): unknown;
  end(): unknown;
  cancel(): void;
  on(event: 'error', listener: (error: Error) => void): unknown;
}

export interface LogPusherModules {
  /** Starts reading an attempt's log. Returns undefined if this worker doesn't know the attempt. */
  read(request: WireTailLogs): LogReading | undefined;
  /** Opens a stream to the coordinator on a dedicated connection. `over` is called when the stream ends, with its error if any. */
  open(address: string, over: (error?: unknown) => void): PushStream;
  /** Called when a log could not be sent to a reader. */
  onFailure?(request: WireTailLogs, error: unknown): void;
}

/** Streams logs to readers through the coordinator that requested them. A slow reader doesn't affect other readers. */
export class LogPusher {
  readonly #tails = new Set<LogTail>();

  constructor(readonly modules: LogPusherModules) {}

  push(request: WireTailLogs, address: string): void {
    const failed = (error: unknown): void => this.modules.onFailure?.(request, error);
    if (this.#tails.size >= MAX_TAILS) return failed(new Error(`there are ${MAX_TAILS} readers of logs already`));
    const tail = new LogTail(request, address, this.modules);
    this.#tails.add(tail);
    void tail
      .run()
      .catch(failed)
      .finally(() => this.#tails.delete(tail));
  }

  /**
   * Cancels all log streams. Called when the worker's session ends. Clients request the logs again through the next
   * session.
   */
  stop(): void {
    for (const tail of this.#tails) tail.stop();
  }
}

/** Streams the output of one attempt to one client that is reading it. */
class LogTail {
  readonly #stream: PushStream;
  #over = false;
  #isConfirmed = false;
  /** Interrupts the current wait for the network or for more output. */
  #wake: () => void = () => undefined;
  #answer: () => void = () => undefined;
  readonly #answered = new Promise<void>((resolve) => (this.#answer = resolve));

  constructor(
    readonly request: WireTailLogs,
    address: string,
    readonly modules: LogPusherModules,
  ) {
    this.#stream = modules.open(address, (error) => {
      this.#isConfirmed = !error;
      this.#ended();
    });
    this.#stream.on('error', () => this.#ended());
  }

  stop(): void {
    if (this.#over) return;
    this.#stream.cancel();
    this.#ended();
  }

  /** Sends the log. Resolves when the coordinator has read all of it, or when the reader has disconnected. */
  async run(): Promise<void> {
    const { tailId, attempt, follow } = this.request;
    const reading = this.modules.read(this.request);
    try {
      await this.#send({ tailId, marksEnd: true });
      while (reading !== undefined && !this.#over) {
        const mayGrow = follow && reading.isActive();
        const chunk = reading.next(CHUNK_BYTES);
        if (chunk !== undefined) await this.#send({ chunk: { ...chunk, attempt } });
        else if (mayGrow) await this.#changed(reading);
        else break;
      }
      // The empty message marks the end, because a cancelled stream can seem to end normally.
      await this.#send({});
      if (!this.#over) this.#stream.end();
    } catch (error) {
      this.stop();
      throw error;
    } finally {
      reading?.close?.();
    }
    await this.#answered;
    if (this.#isConfirmed) reading?.confirm?.();
  }

  /**
   * Handles the end of the gRPC call that carries the log. Whether the call succeeded or failed, nobody is reading the
   * log any more.
   */
  #ended(): void {
    this.#over = true;
    this.#wake();
    this.#answer();
  }

  /** Resolves when the message has been handed to the network. */
  #send(message: WirePushLogsRequestInput): Promise<void> {
    return this.#wait((sent) => void this.#stream.write(message, sent));
  }

  async #changed(reading: LogReading): Promise<void> {
    let leave = (): void => undefined;
    await this.#wait((changed) => (leave = reading.onChange(changed)));
    leave();
  }

  /**
   * Starts an operation by calling `begin`. Resolves when the operation calls `done`, or earlier if the log's reader
   * disconnects.
   */
  #wait(begin: (done: () => void) => void): Promise<void> {
    return new Promise((resolve) => {
      if (this.#over) return resolve();
      this.#wake = resolve;
      begin(resolve);
    });
  }
}
