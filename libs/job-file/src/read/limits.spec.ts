import { checkJobFiles } from '../check.js';
import type { FilePacker } from '../index.js';
import { exportedFile, isExportedFile, parseJobFile } from '../index.js';

const check = (text: string) =>
  checkJobFiles({ nameOf: (path) => path, read: () => Promise.resolve(text), packer: {} as FilePacker }, ['a.yaml']);

it('an exported limit is read back unchanged, and its file is known as an export', () => {
  const rate = { tokens: 10, perMs: 1_000, burst: 20 };
  const settings = { queues: ['mail', 'webhooks'], maxRunning: 9, maxRunningPerKey: 2, rate, ratePerKey: rate };
  const limit = { name: 'customer', settings, paused: true, set: 'shop' };
  const text = exportedFile([], [], 'yaml', [], [limit]) ?? '';
  expect(parseJobFile(text, 'a.yaml').limits).toMatchObject([limit]);
  expect(isExportedFile(text)).toBe(true);
});

it.each([
  ['limits: {a: {maxRunning: 1}}', /^a.yaml:1: limits: a needs queues/],
  ['limits: {a: {queues: mail}}', /queues needs a list/],
  ['limits: {a: {queues: []}}', /^a.yaml:1: limits: a: queues/],
  ['limits: {a: {queues: [mail, "no name"]}}', /^a.yaml:1: limits: a: queues\[1\]/],
  ['limits: {a: {queues: [mail], fair: true}}', /has the key fair/],
  ['limits: {"a b": {queues: [mail]}}', /^a.yaml:1: limits: a b: name/],
  ['limits: {memory: 1G}', /named limits such as/],
  ['{script: ls, limits: {memory: 1G}}', /has the key limits/],
  [
    `limits:\n${[...'abcde'].map((name) => `  ${name}: {queues: [mail]}\n`).join('')}`,
    /^a.yaml:6: .*mail is already in/,
  ],
])('a limit that a cluster would refuse is a problem: %s', async (text, message) => {
  expect((await check(text)).problems).toMatchObject([{ message: expect.stringMatching(message) as string }]);
});

it('a limit that is defined twice is a duplicate', async () => {
  const { duplicates } = await check('limits: {a: {queues: [x]}}\n---\nlimits: {a: {queues: [y]}}');
  expect(duplicates).toMatchObject([{ message: expect.stringContaining('limit a is also defined') as string }]);
});

it('a limit key gets no notice if its queue is in a named limit', async () => {
  const text = 'queues: {mail: {maxRunning: 1}}\njobs: [{exec: ls, queue: mail, limitKey: acme}]\n';
  expect((await check(text)).notices).toEqual([expect.stringContaining('limits nothing')]);
  expect((await check(`${text}limits: {a: {queues: [mail], maxRunningPerKey: 1}}`)).notices).toEqual([]);
});

it("a limit for each key that exceeds the named limit's total gets a notice", async () => {
  const { notices } = await check('limits: {a: {queues: [mail], maxRunning: 1, maxRunningPerKey: 2}}');
  expect(notices).toEqual([expect.stringContaining('which no key reaches')]);
});
