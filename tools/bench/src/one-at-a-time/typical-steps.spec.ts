import { typicalSteps } from './typical-steps.js';

const STARTS_MS = [100, 200, 300];

function steps(text: string, ...timesMs: number[]) {
  return timesMs.map((atMs) => ({ text, atMs }));
}

describe('typicalSteps', () => {
  it("orders steps by their median time since their job's start", () => {
    const all = [...steps('answers', 105, 290, 306), ...steps('receives', 101, 202, 303)];

    expect(typicalSteps(all, STARTS_MS)).toEqual([
      { text: 'receives', atMs: 2 },
      { text: 'answers', atMs: 6 },
    ]);
  });

  it('numbers the repetitions of a step within a job', () => {
    expect(typicalSteps(steps('flushes', 104, 101, 201, 204, 301, 304), STARTS_MS)).toEqual([
      { text: 'flushes', atMs: 1 },
      { text: 'flushes (2)', atMs: 4 },
    ]);
  });

  it('leaves out the steps that most jobs lack, and those before the first job', () => {
    expect(typicalSteps(steps('heartbeat', 10, 20, 250), STARTS_MS)).toEqual([]);
  });
});
