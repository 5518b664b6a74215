import { setImmediate as endOfTurn } from 'node:timers/promises';
import { sharedWait } from './shared-wait.js';

describe('sharedWait', () => {
  it('sends one wait for the callers of one turn', async () => {
    let sent = 0;
    const wait = sharedWait(() => Promise.resolve(++sent));

    expect(await Promise.all([wait(), wait(), wait()])).toEqual([1, 1, 1]);
  });

  it('never lets a caller join a wait that is already sent', async () => {
    const answers: ((answer: string) => void)[] = [];
    const wait = sharedWait(() => new Promise((resolve) => answers.push(resolve)));

    const early = wait();
    await endOfTurn();
    const late = wait();
    await endOfTurn();
    answers.forEach((answer, index) => answer(`wait ${index + 1}`));

    expect(await Promise.all([early, late])).toEqual(['wait 1', 'wait 2']);
  });

  it('fails every caller of a wait that fails', async () => {
    const wait = sharedWait(() => Promise.reject(new Error('connection lost')));

    const results = await Promise.allSettled([wait(), wait()]);

    expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  });
});
