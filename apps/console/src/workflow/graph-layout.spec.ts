import { BOX, layOut } from './graph-layout.js';

const step = (name: string, stage: number, ...needs: string[]) => ({
  name,
  stage,
  needs: Object.fromEntries(needs.map((it) => [it, 'succeeded'])),
});

describe('layout of a workflow', () => {
  it('two chains do not cross, in whatever order their steps are listed', () => {
    const [a, b, afterB, afterA] = layOut([step('a', 0), step('b', 0), step('c', 1, 'b'), step('d', 1, 'a')]).boxes.map(
      ({ y }) => y,
    );
    expect([afterA, afterB]).toEqual([a, b]);
    expect(Number(b) - Number(a)).toBeGreaterThan(BOX.height);
  });

  it('an edge that passes a column goes around its box', () => {
    const { boxes, edges } = layOut([step('a', 0), step('b', 1, 'a'), step('c', 2, 'a', 'b')]);
    const long = edges.find(({ from, to }) => from.name === 'a' && to.name === 'c');
    const [, laneY] = /C.* (\S+)H/.exec(long?.line ?? '') ?? [];
    expect(Math.abs(Number(laneY) - Number(boxes[1]?.y))).toBeGreaterThan(BOX.height / 2);
  });
});
