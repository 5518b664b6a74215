/** An output stream: `process.stdout`, `process.stderr` or a fake in tests. */
export interface Sink {
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
  write(data: string | Uint8Array, done?: () => void): boolean;
}

/** The CLI's interface to its process: streams, environment and signals. Tests replace it with a fake. */
export interface CliIo {
  readonly stdout: Sink;
  readonly stderr: Sink;
  readonly stdin: AsyncIterable<Uint8Array | string>;
  /** Prompts for a line without echoing it. Pasted lines are all returned. Absent if standard input isn't a terminal. */
  readonly askHidden?: ((prompt: string) => Promise<string>) | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** How long a command may wait before it tells the user what it is waiting for. */
  readonly quietMs: number;
  /**
   * For tests: the minimum time that a request may stay unanswered before it is retried. By default, the client
   * decides.
   */
  readonly minTryMs?: number;
  /**
   * Calls the listener on each Ctrl-C or SIGTERM, and returns a function that removes it. Without a listener, these
   * signals end the process.
   */
  onInterrupt(listener: () => void): () => void;
  /**
   * Switches to the behaviour of a long-running service: the process survives when the terminal closes, but dies if its
   * parent (npm or npx) is killed.
   */
  runAsService(): void;
  /**
   * From now on, stdout and stderr are logs: a write takes whole lines and never waits for the reader. A command that
   * runs a cluster calls this, so that a stalled reader can't keep it from restarting or stopping the processes.
   */
  useOutputAsLog(): void;
  /**
   * Calls the listener with an exit status when output can no longer be written, because the reader has exited or the
   * disk is full. Without a listener, the process exits.
   */
  onBrokenPipe(listener: (status: number) => void): () => void;
}

/** Writes data and waits until it is flushed, so that a slow reader applies backpressure. */
export function writeOut(sink: Sink, data: string | Uint8Array): Promise<void> {
  return new Promise((resolve) => sink.write(data, () => resolve()));
}

/** Reads a stream to its end. @throws RangeError if it has more than `maxBytes` */
export async function readAll(input: CliIo['stdin'], maxBytes: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of input) {
    const buffer = Buffer.from(part as Uint8Array);
    bytes += buffer.length;
    if (bytes > maxBytes) throw new RangeError(`more than ${maxBytes} bytes`);
    parts.push(buffer);
  }
  return Buffer.concat(parts);
}
