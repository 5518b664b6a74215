import { processIo } from './process-io.js';

it.each([
  ['EPIPE', 141, ''],
  ['ENOSPC', 1, "synod: the output can't be written: no space left\n"],
])('output that fails with %s ends it with %d, and says so once unless its reader has gone', (code, status, line) => {
  const written: string[] = [];
  const write = jest.spyOn(process.stderr, 'write').mockImplementation((text) => written.push(String(text)) > 0);
  const before = process.stdout.listeners('error');
  const told: number[] = [];
  const stop = processIo().onBrokenPipe((it) => told.push(it));
  const error = Object.assign(new Error('no space left'), { code });
  const [listener] = process.stdout.listeners('error').filter((it) => !before.includes(it));
  listener?.(error);
  listener?.(error);
  stop();
  for (const stream of [process.stdout, process.stderr]) if (listener) stream.off('error', listener as () => void);
  write.mockRestore();
  expect([told, written.join('')]).toEqual([[status], line]);
});
