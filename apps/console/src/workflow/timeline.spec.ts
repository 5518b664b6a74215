import type { StepTimes } from '../api/types.js';
import { downstreamOf, neighbourhoodOf } from './step-graph.js';
import { criticalPath, spansOf } from './step-spans.js';
import { timeScale } from './time-scale.js';

const step = (name: string, stage: number, ...needs: string[]) => ({
  name,
  stage,
  needs: Object.fromEntries(needs.map((need) => [need, 'finished'])),
});

function ran(name: string, readyAtMs: number, ...attempts: (readonly [fromMs: number, toMs: number])[]): StepTimes {
  return {
    name,
    state: 'failed',
    readyAtMs: String(readyAtMs),
    finishedAtMs: String(attempts.at(-1)?.[1]),
    attempts: attempts.map(([from, to]) => ({ state: 'failed', startedAtMs: String(from), finishedAtMs: String(to) })),
  };
}

describe('the spans of a step', () => {
  const described = (times: StepTimes) =>
    spansOf(times, 99).map(({ fromMs, toMs, attempt }) => `${attempt ? 'run' : 'wait'} ${fromMs}-${toMs}`);

  it('count a back-off as a wait, but not the time until a manual retry', () => {
    expect(described(ran('a', 1, [2, 3], [8, 9]))).toEqual(['wait 1-2', 'run 2-3', 'wait 3-8', 'run 8-9']);
    expect(described(ran('a', 7, [2, 3], [8, 9]))).toEqual(['run 2-3', 'wait 7-8', 'run 8-9']);
  });

  it('last until now once the step has its turn', () => {
    expect(described({ name: 'a', state: 'waiting', attempts: [] })).toEqual([]);
    expect(described({ name: 'a', state: 'ready', readyAtMs: '5', attempts: [] })).toEqual(['wait 5-99']);
  });
});

describe('a workflow with a quick and a slow branch', () => {
  const steps = [step('end', 2, 'skipped', 'quick'), step('slow', 0), step('quick', 0), step('skipped', 1, 'slow')];

  it('has its critical path on the slow branch, even through a skipped step', () => {
    const times = [ran('slow', 1, [1, 8]), ran('quick', 1, [1, 2]), ran('end', 8, [8, 9])];
    expect([...criticalPath(steps, new Map(times.map((it) => [it.name, it])))]).toEqual(['end', 'slow']);
  });

  it('has only one branch downstream of a step', () => {
    expect(downstreamOf(steps, 'slow')).toEqual(['skipped', 'end']);
  });

  it('starts a partial graph at stage 0', () => {
    expect(neighbourhoodOf(steps, 'end', 2)).toMatchObject([
      { name: 'end', stage: 1 },
      { name: 'skipped', stage: 0 },
    ]);
  });
});

describe('the time axis', () => {
  it('is linear without a long pause', () => {
    const { percentAt } = timeScale(spansOf(ran('a', 0, [0, 100], [900, 1_000]), 0));
    expect([0, 100, 900, 1_000].map(percentAt)).toEqual([0, 10, 90, 100]);
  });

  it('leaves most room to the attempts if a day lies between them', () => {
    const { percentAt } = timeScale(spansOf(ran('a', 0, [0, 1_000], [86_400_000, 86_401_000]), 0));
    expect([0, 1_000, 86_400_000, 86_401_000].map(percentAt)).toEqual([0, 40, 60, 100]);
  });
});
