import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const mayMount = spawnSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'tmpfs', tmpdir()]).status === 0;

/** A small file system in memory. */
export class Volume {
  constructor(
    readonly path: string,
    sizeMib: number,
  ) {
    mkdirSync(path, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${sizeMib}m`, 'tmpfs', path]);
  }

  get freeShare(): number {
    const { bavail, blocks } = statfsSync(this.path);
    return bavail / blocks;
  }

  /** Replaces a filler file with one that leaves this share of the volume free. */
  leaveFree(share: number): void {
    const filler = join(this.path, 'filler');
    rmSync(filler, { force: true });
    const { bavail, blocks, bsize } = statfsSync(this.path);
    writeFileSync(filler, Buffer.alloc(Math.max(0, Math.floor(bavail - blocks * share)) * bsize));
  }

  remount(options: string): void {
    execFileSync('mount', ['-o', `remount,${options}`, this.path]);
  }

  unmount(): void {
    execFileSync('umount', ['--lazy', this.path]);
  }
}
