import { inChunks } from './in-chunks.js';

describe('work in chunks', () => {
  it('covers all of it, with a smaller chunk at the end, and never more at once than it may', async () => {
    const counts: number[] = [];
    let running = 0;
    let most = 0;
    await inChunks(25, { size: 10, atOnce: 2 }, async (count) => {
      counts.push(count);
      most = Math.max(most, ++running);
      await Promise.resolve();
      running -= 1;
    });
    expect(counts).toEqual([10, 10, 5]);
    expect(most).toBe(2);
  });

  it('fails with the chunk that fails', async () => {
    const work = (count: number) => (count === 5 ? Promise.reject(new Error('the last')) : Promise.resolve());
    await expect(inChunks(25, { size: 10, atOnce: 1 }, work)).rejects.toThrow('the last');
  });
});
