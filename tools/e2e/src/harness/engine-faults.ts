import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { TestEngine } from './test-engine.js';

const FAULTS = ['freezes-at-start', 'freezes-after-start', 'frozen', 'broken'] as const;
type Fault = (typeof FAULTS)[number];

/** Puts a script in front of a test's `podman` and `docker`, with which the test makes that engine hang or fail. */
export class EngineFaults {
  private readonly bin: string;
  private stopped: number[] = [];

  constructor(private readonly engine: TestEngine) {
    this.bin = join(engine.directory, 'faulty');
    mkdirSync(this.bin);
    for (const client of ['podman', 'docker']) {
      const script = `#!/bin/sh
if [ "$1" = start ] && [ -e "${this.bin}/freezes-at-start" ]; then : > "${this.bin}/frozen"; fi
while [ -e "${this.bin}/frozen" ]; do sleep 0.1; done
if [ -e "${this.bin}/broken" ]; then echo 'Error: the test broke this engine' >&2; exit 125; fi
if [ "$1" = start ] && [ -e "${this.bin}/freezes-after-start" ]; then : > "${this.bin}/frozen"; fi
exec "${engine.bin}/${client}" "$@"
`;
      writeFileSync(join(this.bin, client), script, { mode: 0o755 });
    }
  }

  /** A command prefix for an agent that is to use this engine. */
  get wrapper(): readonly string[] {
    return ['env', `PATH=${this.bin}${delimiter}${process.env['PATH'] ?? ''}`];
  }

  /** Suspends the engine's service and the monitors of its containers, and makes every new call hang. */
  freeze(): void {
    this.set('frozen');
    this.stopped = [...this.engine.servicePids(), ...this.monitors()];
    for (const pid of this.stopped) signal(pid, 'SIGSTOP');
  }

  set(fault: Fault): void {
    writeFileSync(join(this.bin, fault), '');
  }

  has(fault: Fault): boolean {
    return readdirSync(this.bin).includes(fault);
  }

  heal(): void {
    for (const pid of this.stopped.splice(0)) signal(pid, 'SIGCONT');
    for (const fault of FAULTS) rmSync(join(this.bin, fault), { force: true });
  }

  /** The `conmon` processes of this engine, which have its directory in their arguments. */
  private monitors(): number[] {
    return readdirSync('/proc')
      .map(Number)
      .filter((pid) => {
        const [program = '', ...args] = argumentsOf(pid);
        return program.endsWith('/conmon') && args.some((it) => it.startsWith(`${this.engine.directory}/`));
      });
  }
}

function argumentsOf(pid: number): string[] {
  try {
    return readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8').split('\0');
  } catch {
    return [];
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process has exited.
  }
}
