import { silentLogger } from '@synod/observability';
import { VirtualClock } from '@synod/testkit';
import { Component } from './component.js';
import { DescriptorWatch, measureDescriptors } from './descriptor-watch.js';

/** Checks once for each measurement, which is a number of open descriptors or an error's code. */
async function reasonsAfter(measurements: readonly (number | string)[]): Promise<(string | undefined)[]> {
  const clock = new VirtualClock();
  const component = new Component('fileDescriptors', { clock, logger: silentLogger });
  const reasons: (string | undefined)[] = [];
  for (const measured of measurements) {
    const measure = async () => {
      if (typeof measured === 'string') throw Object.assign(new Error(measured), { code: measured });
      return { open: measured, limit: 100 };
    };
    await new DescriptorWatch({ timers: clock, component, measure }).check();
    reasons.push(component.degradation?.reason);
  }
  return reasons;
}

test('a shortage of file descriptors is reported from 90% of the limit, and until the use is below 80%', async () => {
  expect(await reasonsAfter([89, 90, 80, 79])).toEqual([
    undefined,
    expect.stringMatching(/90 of 100 file descriptors are in use; raise its limit/),
    expect.stringContaining('80 of 100'),
    undefined,
  ]);
});

test('a process that has no descriptor left to measure with is short, and a system without /proc is not', async () => {
  expect(await reasonsAfter(['ENOENT', 'EMFILE', 'ENFILE'])).toEqual([
    undefined,
    expect.stringContaining('the process is out of file descriptors'),
    expect.stringContaining('the host is out of file descriptors'),
  ]);
});

test('the real process has at least its standard streams open, and a finite limit above that', async () => {
  const { open, limit } = await measureDescriptors();
  expect(open).toBeGreaterThanOrEqual(3);
  expect(limit).toBeGreaterThan(open);
  expect(limit).toBeLessThan(Infinity);
});
