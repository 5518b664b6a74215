import { spawn } from 'node:child_process';
import { defaultMaxListeners, once } from 'node:events';
import { addSubprocessListener, removeSubprocessListener } from './subprocesses.js';

it('many workers can observe one subprocess without using up its limit of listeners', async () => {
  const subprocessEnded = jest.fn();
  const listeners = Array.from({ length: 30 }, () => ({ subprocessEnded }));
  for (const listener of listeners) addSubprocessListener(listener);
  const child = spawn('true');
  expect(child.getMaxListeners() - child.listenerCount('exit')).toBe(defaultMaxListeners);
  await once(child, 'exit');
  for (const listener of listeners) removeSubprocessListener(listener);
  expect(subprocessEnded).toHaveBeenCalledTimes(30);
});
