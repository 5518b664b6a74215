import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { onExit } from './subprocesses.js';

it('many workers can observe one subprocess without using up its limit of listeners', () => {
  const child = new EventEmitter() as ChildProcess;
  const room = child.getMaxListeners();
  const exited = jest.fn();
  for (let worker = 0; worker < 30; worker += 1) onExit(child, exited);
  expect(child.getMaxListeners() - child.listenerCount('exit')).toBe(room);
  child.emit('exit', 0, null);
  expect(exited).toHaveBeenCalledTimes(30);
});
