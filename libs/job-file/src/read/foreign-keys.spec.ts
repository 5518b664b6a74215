import { parseJobFile } from './job-file.js';

describe('a key from another system', () => {
  it.each([
    ['run: make', 'run: write exec:'],
    ['command: make', 'command: write exec:'],
    ['jobs: {build: {run: make}, test: {run: make test}}', 'run: write exec:'],
    ['schedules: {s: {every: 1h, run: make}}', 'run: write exec:'],
    ['schedules: {s: {every: 1h, job: {run: make}}}', 'run: write exec:'],
    ['steps: [{run: make}]', 'steps: write jobs:'],
    ['jobs: {build: {runs-on: linux, steps: [{run: make}]}}', 'steps: write jobs:'],
    ['{queues: {q: {}}, steps: [{exec: make}]}', 'steps: write jobs:'],
    ['schedules: {s: {every: 1h, steps: [{exec: make}]}}', 'steps: write jobs:'],
  ])('gets a hint in %s', (text, hint) => {
    expect(() => parseJobFile(text, 'jobs.yaml')).toThrow(`has the key ${hint}`);
  });

  it('may be the name of a step', () => {
    const [job] = parseJobFile('jobs: {run: {exec: a}, steps: {exec: b}}', 'jobs.yaml').jobs;
    expect(job?.workflow?.steps.map(({ name }) => name)).toEqual(['run', 'steps']);
  });
});
