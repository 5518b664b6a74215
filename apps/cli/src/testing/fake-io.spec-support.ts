import { HANG_LIMIT_MS } from '@synod/testkit';
import type { CliIo, Sink } from '../io/io.js';

class FakeSink implements Sink {
  private parts: Buffer[] = [];
  private watchers: { readonly reached: () => boolean; readonly resolve: () => void }[] = [];
  isTTY: boolean | undefined;
  columns: number | undefined;

  write(data: string | Uint8Array, done?: () => void): boolean {
    this.parts.push(Buffer.from(data as Uint8Array));
    this.watchers = this.watchers.filter(({ reached, resolve }) => !reached() || void resolve());
    if (done !== undefined) setImmediate(done);
    return true;
  }

  get text(): string {
    return Buffer.concat(this.parts).toString('latin1');
  }

  /** Resolves once the output contains this text. */
  until(text: string): Promise<void> {
    return this.when(() => this.text.includes(text));
  }

  /** Resolves once `count` lines have been written. */
  untilLines(count: number): Promise<void> {
    return this.when(() => this.text.split('\n').length > count);
  }

  private when(reached: () => boolean): Promise<void> {
    if (reached()) return Promise.resolve();
    return new Promise((resolve) => this.watchers.push({ reached, resolve }));
  }
}

/** A fake of the CLI's process: captures output, and simulates input and signals. */
export class FakeIo implements CliIo {
  readonly stdout = new FakeSink();
  readonly stderr = new FakeSink();
  input: readonly Uint8Array[] = [];
  quietMs = HANG_LIMIT_MS;
  readonly minTryMs = HANG_LIMIT_MS;
  private readonly interruptListeners = new Set<() => void>();
  private readonly pipeListeners = new Set<(status: number) => void>();

  constructor(readonly env: Record<string, string> = {}) {}

  get stdin(): CliIo['stdin'] {
    const { input } = this;
    return (async function* () {
      yield* input;
    })();
  }

  onInterrupt(listener: () => void): () => void {
    this.interruptListeners.add(listener);
    return () => this.interruptListeners.delete(listener);
  }

  runAsService(): void {}

  useOutputAsLog(): void {}

  onBrokenPipe(listener: (status: number) => void): () => void {
    this.pipeListeners.add(listener);
    return () => this.pipeListeners.delete(listener);
  }

  pressCtrlC(): void {
    for (const listener of [...this.interruptListeners]) listener();
  }

  breakPipe(status: number): void {
    for (const listener of [...this.pipeListeners]) listener(status);
  }
}
