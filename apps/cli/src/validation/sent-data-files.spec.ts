import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';
import { findJobFiles } from './find-job-files.js';

useProjectFolder({ 'etl/config.yaml': 'url: http://h/', 'etl/lib/regions.json': '["eu"]' });

describe('searching a folder for job files', () => {
  it.each([
    ['by name', '{exec: ls, files: [config.yaml, lib/regions.json]}'],
    ['in a folder', 'schedules: {x: {files: [config.yaml], jobs: {a: {exec: ls, files: [lib/]}, b: {exec: ls}}}}'],
    ['as payloads', '{handler: a, payloadFile: config.yaml, onFailure: {handler: b, payloadFile: lib/regions.json}}'],
    ['with everything', '{exec: ls, files: [.]}'],
  ])('skips data that a job sends %s', (_, text) => {
    writeFiles({ 'etl/jobs.yaml': text });
    expect(findJobFiles(['etl'])).toEqual(['etl/jobs.yaml']);
  });

  it.each([
    'source:\n  http:\n    timeout: 30',
    '{"limits": {"jobs": 4, "queues": ["a"]}}',
    'limits: {api: {rate: 10/1s}}',
    '{"scheduleId": "a", "rows": 3}',
    '# jobs: see the wiki\nretries: 3',
    'note: "exec: never"',
    'image: {repository: shop, tag: 3}\nreplicas: 2',
    '- {name: a, source: {http: b}}',
    'source:\n  http: {{ url }}: x',
  ])('skips sent data without a key of a job file at its top level: %j', (text) => {
    writeFiles({ 'etl/jobs.yaml': '{exec: ls, files: [.]}', 'etl/config.yaml': text });
    expect(findJobFiles(['etl'])).toEqual(['etl/jobs.yaml']);
  });

  it.each([
    'schedules: {a: {job: {exec: ls}}}',
    '  "queues": {a: {}}',
    '$schema: a\n---\nworkdays: {de: {}}',
    '<<: {queues: {a: {}}}',
    '[{"scheduleId": "a", "spec": {"job": {"exec": {"command": "ls"}}}}]',
    'limits: {customer: {queues: [a], maxRuning: 1}}',
    '- {exec: ls}',
    '{image: a, onFailure: {exec: ls}}',
    'schedules: {a: {corn: "@daily"}}',
  ])('keeps a job file that is sent too: %j', (text) => {
    writeFiles({ 'etl/jobs.yaml': '{exec: ls, files: [.]}', 'etl/config.yaml': text });
    expect(findJobFiles(['etl'])).toEqual(['etl/config.yaml', 'etl/jobs.yaml']);
  });

  it('skips sent JSON data that has comments', () => {
    writeFiles({
      'etl/jobs.yaml': '{exec: ls, files: [.]}',
      'etl/settings.json': '{\n  // Limits\n  "limits": {"jobs": 4}\n}',
    });
    expect(findJobFiles(['etl'])).toEqual(['etl/jobs.yaml']);
  });

  it('keeps data that no job sends, and a malformed job file that one sends', () => {
    writeFiles({ 'etl/jobs.yaml': '{exec: ls, files: [lib]}', 'etl/lib/more.yaml': 'schedules: [' });
    expect(findJobFiles(['etl'])).toEqual(['etl/config.yaml', 'etl/jobs.yaml', 'etl/lib/more.yaml']);
  });
});
