import { resolve } from 'node:path';
import { parseLocation } from './location.js';

test.each([
  ['s3://jobs', 's3://jobs', ''],
  ['s3://jobs/', 's3://jobs', ''],
  ['s3://jobs/synod/prod/', 's3://jobs/synod/prod', 'synod/prod/'],
])('the location %s names a bucket and a prefix', (text, name, prefix) => {
  expect(parseLocation(text)).toEqual({ kind: 's3', name, bucket: 'jobs', prefix });
});

test('a location that is no URL is a directory', () => {
  expect(parseLocation('data/values')).toEqual({ kind: 'directory', name: resolve('data/values') });
});

test.each(['s3://', 's3:/jobs', 's3://key:secret@jobs', 's3://jobs/../other', 's3://jobs?region=x', 'gs://jobs'])(
  'the location %s is refused',
  (text) => {
    expect(parseLocation(text)).toBeUndefined();
  },
);
