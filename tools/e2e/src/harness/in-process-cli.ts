// Runs the command line inside the test's process, against real servers. That takes a tenth of the time of a process of
// its own, so it suits specs with dozens of commands. Paths must be absolute. Node's warnings don't reach the captured
// output, and commands that start other programs, such as `synod dev`, don't work.
import { Readable } from 'node:stream';
import { runCli } from '@synod/cli';
import type { Sink } from '@synod/cli';
import type { CliInput } from './cluster.js';
import type { Finished } from './processes.js';

/** A pipe that keeps what is written to it. */
class Capture implements Sink {
  private readonly parts: Buffer[] = [];

  write(data: string | Uint8Array, done?: () => void): boolean {
    this.parts.push(Buffer.from(data));
    if (done !== undefined) setImmediate(done);
    return true;
  }

  get text(): string {
    return Buffer.concat(this.parts).toString();
  }
}

class WideTerminal extends Capture {
  readonly isTTY = true;
  readonly columns = 2_000;
}

/** Runs a command whose outputs are pipes. */
export async function runCliInProcess(args: readonly string[], input: CliInput): Promise<Finished> {
  const stdout = new Capture();
  const stderr = new Capture();
  const status = await run(args, input, stdout, stderr);
  return { status, signal: null, stdout: stdout.text, stderr: stderr.text };
}

/** Runs a command whose outputs claim to be one terminal, and returns all that it has sent there. */
export async function runCliOnFakeTerminal(
  args: readonly string[],
  input: CliInput,
): Promise<{ readonly status: number; readonly sent: string }> {
  const terminal = new WideTerminal();
  const status = await run(args, input, terminal, terminal);
  return { status, sent: terminal.text };
}

function run(args: readonly string[], { env, stdin = '' }: CliInput, stdout: Sink, stderr: Sink): Promise<number> {
  const doNothing = () => undefined;
  return runCli(args, {
    stdout,
    stderr,
    stdin: Readable.from([Buffer.from(stdin)]),
    env: { ...process.env, ...env },
    quietMs: 2_000,
    onInterrupt: () => doNothing,
    onBrokenPipe: () => doNothing,
    runAsService: doNothing,
    useOutputAsLog: doNothing,
  });
}
