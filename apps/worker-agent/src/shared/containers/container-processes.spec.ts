import { spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { cleanUp, endLater } from '../platform/process.spec-support.js';
import { initOf } from './container-processes.js';

afterAll(cleanUp);

// This process and its child stand in for the processes of a container.
describe('the first process of a container', () => {
  const { pid: child = 0 } = spawn('sleep', ['600'], { stdio: 'ignore' });
  endLater(child);
  const isInContainer = (pid: number) => pid === process.pid || pid === child;
  const threads = readdirSync('/proc/self/task').map(Number);

  it.each([
    ['itself', process.pid],
    ['one of its threads', threads.find((id) => id !== process.pid) ?? 0],
    ['its child', child],
  ])('is found from %s', (_name, member) => {
    expect(initOf(member, isInContainer)).toBe(process.pid);
  });

  it('is not found from a process that is gone', () => {
    expect(initOf(2 ** 30, isInContainer)).toBeUndefined();
  });
});
