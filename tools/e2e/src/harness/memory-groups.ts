import { randomUUID } from 'node:crypto';
import { accessSync, constants, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns this process's group of the memory controller in cgroup v1, if it may create groups there. */
export function ownMemoryGroup(): string | undefined {
  const [, path] = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8')) ?? [];
  if (path === undefined) return undefined;
  const directory = join('/sys/fs/cgroup/memory', path);
  try {
    accessSync(directory, constants.W_OK);
    return directory;
  } catch {
    return undefined;
  }
}

/** A control group with a memory limit, like that of a container. The kernel kills a process that exceeds it. */
export class MemoryGroup {
  readonly directory: string;

  constructor(parent: string, limitBytes: number) {
    this.directory = join(parent, `synod-e2e-${randomUUID()}`);
    mkdirSync(this.directory);
    writeFileSync(join(this.directory, 'memory.limit_in_bytes'), String(limitBytes));
  }

  /** A command prefix that runs the command in this group. */
  get wrapper(): readonly string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.directory, 'cgroup.procs')];
  }

  /** Call it after the group's processes have ended. */
  remove(): void {
    rmdirSync(this.directory);
  }
}
