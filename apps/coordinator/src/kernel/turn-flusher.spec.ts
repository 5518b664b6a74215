import { TurnFlusher } from './turn-flusher.js';

const endOfTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('turn flusher', () => {
  it('flushes the first item of a turn at once, and the others together at its end', async () => {
    const queue: number[] = [];
    const sent: number[][] = [];
    const flusher = new TurnFlusher(() => sent.push(queue.splice(0)));
    const give = async (item: number): Promise<void> => {
      queue.push(item);
      flusher.request();
      await Promise.resolve();
    };
    await endOfTurn();
    await give(1);
    expect(sent).toEqual([[1]]);
    await give(2);
    await give(3);
    expect(sent).toEqual([[1]]);
    await endOfTurn();
    expect(sent).toEqual([[1], [2, 3]]);
    await endOfTurn();
    await give(4);
    expect(sent).toEqual([[1], [2, 3], [4]]);
  });
});
