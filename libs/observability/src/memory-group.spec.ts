import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { limitingMemoryGroup } from './memory-group.js';

let root: string;

function limitWith(files: Readonly<Record<string, string>>): number {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  }
  return limitingMemoryGroup(root)?.limitBytes() ?? Infinity;
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'synod-cgroups-'));
});

afterEach(() => rmSync(root, { recursive: true }));

describe('the memory limit of a control group', () => {
  it('is found on a slice above the service in cgroup v2', () => {
    const files = {
      'proc/self/cgroup': '0::/jobs.slice/synod.service',
      'sys/fs/cgroup/jobs.slice/memory.max': '1000',
      'sys/fs/cgroup/jobs.slice/synod.service/memory.max': 'max',
    };
    expect(limitWith(files)).toBe(1_000);
  });

  it('is found at the root of the mount in a container with cgroup v2', () => {
    expect(limitWith({ 'proc/self/cgroup': '0::/', 'sys/fs/cgroup/memory.max': '2000' })).toBe(2_000);
  });

  it('is found in a container with cgroup v1, whose mount lacks the path of the group', () => {
    const files = {
      'proc/self/cgroup': '5:cpu:/docker/a\n4:memory:/docker/a\n0::/',
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '3000',
    };
    expect(limitWith(files)).toBe(3_000);
  });

  it('is infinite if cgroup v1 shows its largest number', () => {
    const files = {
      'proc/self/cgroup': '4:memory:/',
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712',
    };
    expect(limitWith(files)).toBe(Infinity);
  });

  it('comes with the usage of the same group, in which cached files do not count', () => {
    limitWith({
      'proc/self/cgroup': '0::/agent',
      'sys/fs/cgroup/agent/memory.stat': 'anon 1',
      'sys/fs/cgroup/memory.max': '2000',
      'sys/fs/cgroup/memory.stat': 'anon 300\nfile 1500\nshmem 40\nanon_thp 200\ninactive_anon 300\npagetables 5',
    });
    expect(limitingMemoryGroup(root)?.usedBytes()).toBe(345);
  });

  it('is infinite without control groups', () => {
    expect(limitWith({})).toBe(Infinity);
  });
});
