import { messageShape, nestedFieldHeader, STEPS_MAX } from '@synod/wire';
import { decodedBytesOfJson, parsesToMoreThan } from './decoded-size.js';
import { codecOf } from './message-parts.js';
import { scanRequest } from './scan-request.js';

const MIB = 2 ** 20;
const limits = { maxDecodedBytes: MIB, maxListItems: 100_000 };

/** Encodes a field such as `JobSpec.workflow` around its contents. */
function field(path: string, contents: Uint8Array = Buffer.alloc(0)): Buffer {
  const [message = '', name] = path.split('.');
  const number = messageShape(message).fields.find((known) => known.name === name)?.number ?? 0;
  return Buffer.concat([nestedFieldHeader(number, contents.length), contents]);
}

const repeat = (count: number, bytes: Buffer) => Buffer.alloc(count * bytes.length, bytes);
const many = (path: string) => repeat(50_000, field(path));
const inExec = (bytes: Buffer) => field('JobSpec.exec', bytes);

describe('an encoded request', () => {
  const workflow = field('JobSpec.workflow', repeat(200, field('WorkflowTask.steps')));

  it.each([
    ['steps in many workflows', 'PlanJobsRequest', repeat(200, field('PlanJobsRequest.specs', workflow))],
    ['mounts of an onFailure job', 'JobSpec', field('JobSpec.onFailure', inExec(many('ExecTask.mounts')))],
    ['arguments', 'JobSpec', inExec(many('ExecTask.args'))],
    ['variables', 'JobSpec', inExec(many('ExecTask.env'))],
    ['packed numbers', 'RetryPolicy', field('RetryPolicy.notRetriedExitCodes', Buffer.alloc(50_000))],
    ['held attempts', 'SessionRequest', field('SessionRequest.hello', many('Hello.held'))],
  ])('is refused if its %s would take too much memory', (_what, message, bytes) => {
    expect(() => scanRequest(message, bytes, limits)).toThrow('would take more than 1.0 MiB');
  });

  it('is refused for a list of excessive length, however large the heap is', () => {
    const bytes = repeat(100_001, field('Hello.held'));
    expect(() => scanRequest('Hello', bytes, { ...limits, maxDecodedBytes: Infinity })).toThrow(
      'held: has more than 100000 items',
    );
  });

  const payload = codecOf('JobSpec').serialize({ handler: { payload: Buffer.alloc(40_000) }, priority: -1 });

  it('may have unknown fields and negative numbers', () => {
    const unknown = Buffer.from('a006ffffffffffffffff7fa9060102030405060708b50601020304ba0603616263', 'hex');
    expect(() =>
      scanRequest('SubmitJobRequest', Buffer.concat([unknown, field('SubmitJobRequest.spec', payload)]), limits),
    ).not.toThrow();
  });

  it('is refused if a wrong wire type could hide a message from the scan', () => {
    const asVarint = field('JobSpec.exec');
    asVarint[0] = (asVarint[0] as number) & ~7;
    expect(() => scanRequest('JobSpec', Buffer.concat([asVarint, payload]), limits)).toThrow('is not valid protobuf');
  });

  it('is refused if it is nested too deeply', () => {
    const nested = Array.from({ length: 200 }).reduce<Buffer>((inner) => field('JobSpec.onFailure', inner), payload);
    expect(() => scanRequest('JobSpec', nested, limits)).toThrow('nested too deeply');
  });
});

it('the largest workflow has the same estimate in JSON as in protobuf, and fits a heap of 256 MiB', () => {
  const needs = Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`s${at}`, 'succeeded']));
  const job = { exec: { command: 'echo', args: ['a', 'b'] }, retry: { maxAttempts: 2 } };
  const spec = { workflow: { steps: Array.from({ length: STEPS_MAX }, (_, at) => ({ name: `s${at}`, needs, job })) } };
  const estimate = decodedBytesOfJson('JobSpec', spec);
  const bytes = codecOf('JobSpec').serialize(spec);
  expect(estimate).toBeLessThan(64 * MIB);
  expect(() => scanRequest('JobSpec', bytes, { ...limits, maxDecodedBytes: estimate })).not.toThrow();
  expect(() => scanRequest('JobSpec', bytes, { ...limits, maxDecodedBytes: estimate - 1 })).toThrow('in parts');
});

it('the objects and arrays of JSON text are counted, but not the brackets in its strings', () => {
  expect(parsesToMoreThan(`[${'{},[],'.repeat(100)}1]`, 10_000)).toBe(true);
  expect(parsesToMoreThan(JSON.stringify(['\\', '"{['.repeat(1_000)]), 10_000)).toBe(false);
});
