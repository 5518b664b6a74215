import { watermarksOf } from './disk-health.js';
import { spareRoom } from './disk-reserve.js';

const MIB = 2 ** 20;

test.each([16, 2_048, 10_240, 2 ** 20])(
  'on a disk of %i MiB, each kind of data stops before the next, and all long before the disk is full',
  (sizeMib) => {
    const space = { freeBytes: 0, totalBytes: sizeMib * MIB, freeInodes: 0, totalInodes: 0 };
    const { lowBytes, fullBytes } = watermarksOf(space.totalBytes);
    expect(spareRoom(space, 'evictable').bytes).toBeLessThan(spareRoom(space, 'retained').bytes);
    expect(spareRoom({ ...space, freeBytes: lowBytes }, 'retained').bytes).toBeLessThan(0);
    expect(spareRoom({ ...space, freeBytes: lowBytes }, 'working').bytes).toBeGreaterThan(0);
    expect(spareRoom({ ...space, freeBytes: 2 * fullBytes }, 'working').bytes).toBeLessThan(0);
  },
);

test('a file system that reports no size has no reserve', () => {
  const space = { freeBytes: 0, totalBytes: 0, freeInodes: 0, totalInodes: 0 };
  expect(spareRoom(space, 'retained')).toEqual({ bytes: Infinity, inodes: Infinity });
});
