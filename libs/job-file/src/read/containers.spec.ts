import { parseJobFile } from './job-file.js';

const parse = (text: string) => parseJobFile(text, 'jobs.yaml');
const execOf = (text: string) => parse(text).jobs[0]?.exec;

describe('containers in a job file', () => {
  const settings = 'image: a:1, pull: never, network: none, mounts: ["/a:/b:ro", "/c:/d:rw", {source: /e, target: /f}]';

  it.each([
    [`{exec: [ls], ${settings}}`, { command: 'ls' }],
    [`{exec: {command: ls, ${settings}}}`, { command: 'ls' }],
    [`{script: ls, ${settings}}`, { script: 'ls' }],
    [`{args: [-l], ${settings}}`, { command: '', args: ['-l'] }],
    [`{exec: {${settings}}}`, { command: '' }],
    [`{jobs: {${settings}}}`, { command: '' }],
  ])('are read from %s', (text, program) => {
    expect(execOf(text)).toEqual({
      command: '',
      args: [],
      ...program,
      image: 'a:1',
      pull: 'never',
      network: 'none',
      mounts: [
        { source: '/a', target: '/b', readOnly: true },
        { source: '/c', target: '/d' },
        { source: '/e', target: '/f' },
      ],
    });
  });

  it('the image beside jobs goes to each command without one', () => {
    const { jobs } = parse('{image: a, jobs: [{exec: x}, {exec: x, image: b}, {exec: x, image: none}, {handler: h}]}');
    expect(jobs.map(({ exec }) => exec?.image)).toEqual(['a', 'b', 'none', undefined]);
  });

  it('a workflow and a schedule take an image, and a step may be called image', () => {
    const [job] = parse('{image: a, jobs: {image: {exec: x}, other: {image: b}}}').jobs;
    expect(job?.workflow).toMatchObject({ image: 'a', steps: [{ name: 'image' }, { job: { exec: { image: 'b' } } }] });
    const [schedule] = parse('schedules: {s: {every: 1h, image: a, job: {exec: x}}}').schedules;
    expect(schedule?.spec.job.exec?.image).toBe('a');
  });

  it.each([
    ['{exec: x, image: ""}', 'must be the name of an image'],
    ['{exec: x, image: }', 'is empty'],
    ['{image: a, pull: true}', 'must be one of missing, always, never'],
    ['{image: a, network: backend}', 'must be one of bridge, none, host'],
    ['{image: a, mounts: ./data:/data}', 'with absolute paths'],
    ['{image: a, mounts: ["/a:/b:z"]}', 'SOURCE:TARGET:ro'],
    ['{image: a, mounts: [{source: /a}]}', 'needs the keys source and target'],
    ['{image: a, command: ls}', 'write exec:'],
    ['{image: a, volumes: ["/a:/b"]}', 'write mounts:'],
    ['{exec: {image: a, pull: never}, pull: always}', 'both inside and beside exec'],
    ['{http: "http://a", image: a}', 'only for commands and scripts'],
    ['{handler: h, network: none}', 'only for commands and scripts'],
    ['{image: a, pull: always, jobs: [{exec: x}]}', 'write it in each job or step'],
  ])('%s is refused', (text, message) => {
    expect(() => parse(text)).toThrow(message);
  });

  it.each([
    'exec: sudo docker run a',
    'exec: [docker, run, a]',
    'script: docker run a',
    'exec: {script: docker run a}',
  ])('%s gets one notice that points to image:', (text) => {
    expect(parse(text).notices).toEqual([
      expect.stringMatching(/^jobs.yaml:1: job 1 calls docker run, .* use image:,/),
    ]);
  });
});
