import { parseJobFile } from './job-file.js';
import { placesOf } from './request-places.js';

const read = (text: string) => parseJobFile(text, 'f.yaml');

it('a mapping by name and a list with names are the same workflow', () => {
  const { jobs } = read('timeout: 1s\njobs: {http: {exec: a}, b: {exec: b, needs: [http]}}');
  expect(jobs).toMatchObject([
    { startToCloseTimeoutMs: 1_000, workflow: { steps: [{ name: 'http' }, { needs: { http: 'succeeded' } }] } },
  ]);
  expect(read('timeout: 1s\njobs: [{name: http, exec: a}, {name: b, exec: b, needs: http}]').jobs).toEqual(jobs);
});

it('jobs without names stay apart, and one job with a name is no workflow', () => {
  expect(read('jobs: [{exec: a}, {exec: b}]').jobs).toHaveLength(2);
  expect(read('jobs: {sweep: {exec: a, array: 5, resources: {cpu: 500m, memory: 1Gi}}}').jobs).toMatchObject([
    { labels: { name: 'sweep' }, array: { size: 5 }, resources: { cpu: 0.5, memory: 2 ** 30 } },
  ]);
});

it.each(['after', 'depends_on', 'dependencies'])('%s is refused with its line and a hint', (key) => {
  expect(() => read(`jobs:\n  a: {exec: a}\n  b: {exec: b, ${key}: [a]}`)).toThrow(
    `f.yaml:3: step b has the key ${key}: write needs:`,
  );
});

it.each([
  ['[1.10, 007, 1e3, true, 1234567890123456789]', ['1.10', '007', '1e3', 'true', '1234567890123456789']],
  ['[{id: 1234567890123456789, version: 3.10}]', ['{"id":1234567890123456789,"version":3.10}']],
  ['[[0x112210f47de98115, "007"]]', ['[1234567890123456789,"007"]']],
])('the items %s keep their digits', (list, items) => {
  expect(read(`jobs: {a: {exec: a, forEach: ${list}}}`).jobs[0]?.workflow?.steps[0]?.items).toEqual(items);
});

it('a validation error in a step is reported with its line', () => {
  const placeOf = placesOf([read('jobs:\n  a: {exec: a}\n  b:\n    exec: b\n    forEach: a b')]);
  expect(String(placeOf('specs[0].workflow.steps[1].for_each'))).toBe('f.yaml:5: step b: forEach');
});

it('a step with always only needs the steps that it lists to finish, unless it names an outcome', () => {
  const { jobs } = read('jobs: {a: {exec: a}, b: {exec: b}, tidy: {exec: c, always: true, needs: [a, {b: ran}]}}');
  expect(jobs[0]?.workflow?.steps[2]).toMatchObject({ always: true, needs: { a: 'finished', b: 'ran' } });
});
