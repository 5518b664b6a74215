import { documentsOf, schemaErrors } from '../schema/job-schema.spec-support.js';
import { parseJobFile } from './job-file.js';

const INCLUDED = 'description: One region\njobs: {a: {exec: a}, b: {exec: b}}';

/** Reads a file, which the JSON Schema must accept too. */
function read(text: string) {
  expect(documentsOf(text).flatMap(schemaErrors)).toEqual([]);
  return parseJobFile(text, 'jobs.yaml', undefined, undefined, () => INCLUDED);
}

it('a schedule, its job and its steps each have their own description', () => {
  const { schedules } = read(`
description: The schedules of the shop
schedules:
  sales: {description: 每晚汇总, jobs: {load: {description: 加载, exec: a}, mail: {exec: b}}}
  backup: {job: {description: Copies, exec: c}}
`);
  const [sales, backup] = schedules.map(({ spec }) => spec);
  expect([sales?.description, sales?.job.description]).toEqual(['每晚汇总', undefined]);
  expect(sales?.job.workflow?.steps.map(({ job }) => job.description)).toEqual(['加载', undefined]);
  expect([backup?.description, backup?.job.description]).toEqual([undefined, 'Copies']);
});

it.each([
  ['one job', 'description: top\nexec: a', ['top']],
  ['a workflow', 'description: top\njobs: {a: {exec: a}, b: {exec: b}}', ['top']],
  ['separate jobs', 'description: top\njobs: [{exec: a}, {exec: b, description: own}]', ['top', 'own']],
])('a description at the top of a file describes %s', (_, text, descriptions) => {
  expect(read(text).jobs.map(({ description }) => description)).toEqual(descriptions);
});

it('a step has the description of the file that it includes, unless it has its own', () => {
  const { jobs } = read('jobs: {eu: {workflow: ./region.yaml}, us: {workflow: ./region.yaml, description: own}}');
  expect(jobs[0]?.workflow?.steps.map(({ job }) => job.description)).toEqual(['One region', 'own']);
});
