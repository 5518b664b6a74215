import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { HAS_PROC, procLookup, psLookup } from './process-lookup.js';

describe.each([
  ['/proc', procLookup, HAS_PROC],
  ['ps', psLookup, existsSync('/bin/ps')],
])('looking up processes through %s', (_name, lookup, isAvailable) => {
  const itIfAvailable = isAvailable ? it : it.skip;

  itIfAvailable('a process has one start time and its whole command line, and neither after its exit', async () => {
    const longArgument = 'x'.repeat(300);
    const child = spawn('/bin/sh', ['-c', 'echo; read line', longArgument]);
    const pid = child.pid ?? 0;
    await once(child.stdout, 'data');
    const startTime = lookup.startTime(pid);
    const commandLine = lookup.commandLine(pid);
    const startTimeLater = lookup.startTime(pid);
    child.stdin.end();
    await once(child, 'exit');

    expect(startTime).toMatch(/\d/);
    expect(startTimeLater).toBe(startTime);
    expect(commandLine).toBe(`/bin/sh -c echo; read line ${longArgument}`);
    expect(lookup.startTime(pid)).toBeUndefined();
    expect(lookup.commandLine(pid)).toBeUndefined();
  });

  itIfAvailable('a zombie counts as gone', async () => {
    const child = spawn('sleep', ['600']);
    const pid = child.pid ?? 0;
    child.kill('SIGKILL');
    while (lookup.startTime(pid) !== undefined) {
      // Node can't reap the child while this loop blocks, so the child ends as a zombie.
    }
    expect(process.kill(pid, 0)).toBe(true);
    expect(lookup.commandLine(pid)).toBeUndefined();
    await once(child, 'exit');
  });
});
