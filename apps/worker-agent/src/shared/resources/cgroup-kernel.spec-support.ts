import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { temporaryFolder } from '../platform/process.spec-support.js';

const { mkdirSync, readFileSync, writeFileSync } = fs;
const LIMIT_FILES: Readonly<Record<string, string>> = { memory: 'memory.max', cpu: 'cpu.max', pids: 'pids.max' };

/**
 * A model of the kernel's rules for control groups (v2), for hosts that have no controllers to test with. It keeps the
 * groups in a temporary folder and intercepts `node:fs`, until `jest.restoreAllMocks()`.
 */
export class CgroupKernel {
  readonly mount = fs.realpathSync(temporaryFolder());
  /** The group of each process. */
  readonly groupOf = new Map<number, string>();

  constructor() {
    this.#populate(this.mount);
    fs.rmSync(join(this.mount, 'cgroup.type'));
    writeFileSync(join(this.mount, 'cgroup.controllers'), 'memory cpu pids');
    jest.spyOn(fs, 'mkdirSync').mockImplementation((path) => void this.#create(String(path)));
    jest.spyOn(fs, 'writeFileSync').mockImplementation((path, text) => this.#write(String(path), text as string));
    jest
      .spyOn(fs, 'readFileSync')
      .mockImplementation((path, options) => this.#readVirtual(String(path)) ?? readFileSync(path, options));
    for (const controller of Object.keys(LIMIT_FILES)) this.#switch(this.mount, `+${controller}`);
  }

  /** Creates a group below the root, as systemd does for a unit. */
  delegate(name: string): string {
    this.#create(join(this.mount, name));
    return join(this.mount, name);
  }

  /** Puts a process into a group, or throws the error that the kernel would. */
  attach(pid: number, group: string): void {
    if (group !== this.mount && this.enabled(group).length > 0) throw new Error('EBUSY');
    // A group with both processes and controllers is a thread root, and the groups below it are invalid.
    for (let above = dirname(group); above.length > this.mount.length; above = dirname(above)) {
      if (this.#members(above).length > 0 && this.enabled(above).length > 0) throw new Error('EOPNOTSUPP');
    }
    this.groupOf.set(pid, group);
  }

  enabled(group: string): string[] {
    return readFileSync(join(group, 'cgroup.subtree_control'), 'utf8').split(' ').filter(Boolean);
  }

  /** Does what a unit's stop does: removes the empty groups, and disables all controllers. */
  stopUnit(group: string): void {
    for (const child of childrenOf(group)) this.stopUnit(child);
    for (const controller of this.enabled(group)) this.#switch(group, `-${controller}`);
    if (this.#members(group).length === 0 && childrenOf(group).length === 0) fs.rmSync(group, { recursive: true });
  }

  #members(group: string): number[] {
    return [...this.groupOf].filter(([, path]) => path === group).map(([pid]) => pid);
  }

  #readVirtual(path: string): string | undefined {
    if (path === '/proc/self/mountinfo') return `1 1 0:1 / ${this.mount} rw - cgroup2 cgroup2 rw\n`;
    if (path === '/proc/self/cgroup') return `0::${this.groupOf.get(process.pid)?.slice(this.mount.length) || '/'}\n`;
    return basename(path) === 'cgroup.procs' ? this.#members(dirname(path)).join('\n') : undefined;
  }

  #write(path: string, text: string): void {
    if (basename(path) === 'cgroup.procs') this.attach(Number(text), dirname(path));
    else if (basename(path) === 'cgroup.subtree_control') this.#switch(dirname(path), text);
    else writeFileSync(path, text);
  }

  #switch(group: string, change: string): void {
    const controller = change.slice(1);
    const others = this.enabled(group).filter((name) => name !== controller);
    // The cpu and pids controllers also work on threads, so the kernel allows them in a group with processes.
    if (change === '+memory' && group !== this.mount && this.#members(group).length > 0) throw new Error('EBUSY');
    const enabled = change.startsWith('+') ? [...others, controller] : others;
    writeFileSync(join(group, 'cgroup.subtree_control'), enabled.join(' '));
    for (const child of childrenOf(group)) this.#inherit(child);
  }

  #create(group: string): void {
    if (fs.existsSync(group)) return;
    this.#create(dirname(group));
    mkdirSync(group);
    this.#populate(group);
    this.#inherit(group);
  }

  #populate(group: string): void {
    for (const file of ['procs', 'type', 'subtree_control']) writeFileSync(join(group, `cgroup.${file}`), '');
  }

  /** Gives a group the files of the controllers that its parent has enabled, and removes the others. */
  #inherit(group: string): void {
    const available = this.enabled(dirname(group));
    writeFileSync(join(group, 'cgroup.controllers'), available.join(' '));
    for (const [controller, name] of Object.entries(LIMIT_FILES)) {
      const file = join(group, name);
      if (!available.includes(controller)) fs.rmSync(file, { force: true });
      else if (!fs.existsSync(file)) writeFileSync(file, 'max');
    }
  }
}

function childrenOf(group: string): string[] {
  const entries = fs.readdirSync(group, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(group, name));
}
