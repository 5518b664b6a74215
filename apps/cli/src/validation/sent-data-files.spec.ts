import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';
import { findJobFiles } from './find-job-files.js';

useProjectFolder({ 'etl/config.yaml': 'url: http://h/', 'etl/lib/regions.json': '["eu"]' });

describe('searching a folder for job files', () => {
  it.each([
    ['by name', '{exec: ls, files: [config.yaml, lib/regions.json]}'],
    ['in a folder', 'schedules: {x: {files: [config.yaml], jobs: {a: {exec: ls, files: [lib/]}, b: {exec: ls}}}}'],
    ['with everything', '{exec: ls, files: [.]}'],
  ])('skips data that a job sends %s', (_, text) => {
    writeFiles({ 'etl/jobs.yaml': text });
    expect(findJobFiles(['etl'])).toEqual(['etl/jobs.yaml']);
  });

  it('keeps data that no job sends, and a malformed job file that one sends', () => {
    writeFiles({ 'etl/jobs.yaml': '{exec: ls, files: [lib]}', 'etl/lib/more.yaml': 'schedules: [' });
    expect(findJobFiles(['etl'])).toEqual(['etl/config.yaml', 'etl/jobs.yaml', 'etl/lib/more.yaml']);
  });
});
