import { spawn } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { killOnExit } from './leftovers.js';

/** Runs the program $1 once for each line of input. Prints the program's pid, and another line when it has exited. */
const SUPERVISE = `while read -r _; do
  "$1" >> "$1.log" 2>&1 &
  echo $!
  wait $!
  echo exited
done`;

/** `dockerd` or `containerd`, under a shell that stays between its runs and so can hold its socket. */
export class DockerDaemon {
  /** Undefined while the daemon is down. */
  pid: number | undefined;
  private readonly supervisor: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string, undefined>;

  /** `wrapper` is a command prefix for the shell. The daemon's log is the file `program` with the suffix `.log`. */
  constructor(
    private readonly program: string,
    wrapper: readonly string[],
  ) {
    const [command = '', ...args] = [...wrapper, 'sh', '-c', SUPERVISE, 'sh', program];
    this.supervisor = spawn(command, args, { env: { PATH: process.env['PATH'] }, stdio: ['pipe', 'pipe', 'ignore'] });
    killOnExit(this.supervisor);
    this.lines = createInterface(this.supervisor.stdout)[Symbol.asyncIterator]();
  }

  /** Resolves when the process exists. Does nothing if the daemon is running. */
  async start(): Promise<void> {
    if (this.pid !== undefined) return;
    this.supervisor.stdin.write('\n');
    const { value } = await this.lines.next();
    if (value === undefined) throw new Error(`The shell that runs ${this.program} has exited`);
    this.pid = Number(value);
  }

  /** Resolves when the process has exited. Does nothing if the daemon is down. */
  async end(signal: NodeJS.Signals): Promise<void> {
    if (this.pid === undefined) return;
    process.kill(this.pid, signal);
    this.pid = undefined;
    await this.lines.next();
  }
}
