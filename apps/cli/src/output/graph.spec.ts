import type { StepStatus } from '@synod/client';
import { graphSvg } from './graph-svg.js';
import { graphText } from './graph-text.js';

const plain = { warning: '', jobId: '', reason: '' };
const DIAMOND: readonly StepStatus[] = [
  { ...plain, name: 'd', stage: 2, state: 'waiting', needs: { b: 'finished', c: 'succeeded' } },
  { ...plain, name: 'a', stage: 0, state: 'succeeded', needs: {} },
  { ...plain, name: 'b', stage: 1, state: 'failed', needs: { a: 'succeeded' }, reason: 'no <file>' },
  { ...plain, name: 'c', stage: 1, state: 'running', needs: { a: 'succeeded' } },
];

it('in a terminal each step stands below what it needs', () => {
  expect(graphText(DIAMOND, (_, text) => text).split('\n')).toEqual([
    '●    a  succeeded',
    '├─●  b  failed     no <file>',
    '● │  c  running    needs a',
    '●─╯  d  waiting    needs b (finished), c',
    '',
  ]);
});

it('SVG has a box for each step and an arrow for each need, and no markup of a job', () => {
  const svg = graphSvg(DIAMOND);
  expect([/<g /g, /marker-end/g, /dasharray/g, /<file/g].map((part) => svg.match(part)?.length)).toEqual([
    4,
    4,
    1,
    undefined,
  ]);
});

it("a step's description is shown as text, in a terminal and in SVG", () => {
  const steps = DIAMOND.map((step) => ({ ...step, description: '<b>加载\n' }));
  expect(graphText(steps, (_, text) => text)).toContain('c  running    <b>加载 · needs a\n');
  expect(graphSvg(steps)).toContain('<title>&#60;b&#62;加载');
});

it('a clean-up step is marked in a terminal', () => {
  const tidy: StepStatus = { ...plain, name: 'e', stage: 3, state: 'waiting', needs: { d: 'ran' }, always: true };
  expect(graphText([...DIAMOND, tidy], (_, text) => text)).toContain('e  waiting    always; needs d (ran)\n');
});

describe('the steps of nested workflows', () => {
  const [d, a, b, c] = DIAMOND as [StepStatus, StepStatus, StepStatus, StepStatus];
  const item = { name: 'j1.b.2', item: '<eu>', state: 'failed', steps: [a, b] };
  const steps = [d, a, { ...b, workflows: [item], omitted: { name: 'j1.b', count: 7 } }, c];

  it('stand below their step in a terminal, beside the lines that pass them', () => {
    expect(graphText(steps, (_, text) => text).split('\n')).toEqual([
      '●    a  succeeded',
      '├─●  b  failed     no <file>',
      '│ │    b.2 (<eu>): failed',
      '│ │      ●  a  succeeded',
      '│ │      ●  b  failed     no <file>',
      '│ │    and 7 more; see: synod jobs --parent j1.b',
      '● │  c  running    needs a',
      '●─╯  d  waiting    needs b (finished), c',
      '',
    ]);
  });

  it('have boxes in SVG, under the name of their item', () => {
    const svg = graphSvg(steps);
    expect(svg.match(/ rx=/g)).toHaveLength(6);
    expect(svg).toContain('b.2 (&#60;eu&#62;): failed');
  });
});
