import { readJsonResult } from '../jobs/json-result.js';
import type { JobSpec } from '../types.js';
import { specsToWire, specToWire } from './spec.js';

const payloadOf = (json: unknown) =>
  Buffer.from(specToWire({ handler: { handler: 'h', json } }).handler?.payload ?? '');

describe('the payload of a handler', () => {
  it.each([[{ a: [1, 'é', null] }], ['text'], [0], [false], [null]])('json %j travels as JSON', (json) => {
    expect(JSON.parse(payloadOf(json).toString())).toEqual(json);
    expect(readJsonResult(payloadOf(json))).toEqual(json);
  });

  it('is empty when neither is given', () => {
    expect(specToWire({ handler: { handler: 'h' } })).toEqual({ handler: { handler: 'h' } });
    expect(readJsonResult(new Uint8Array(0))).toBeUndefined();
    expect(readJsonResult(Buffer.from('plain text'))).toBeUndefined();
  });

  const circular: Record<string, unknown> = {};
  circular['self'] = circular;

  it.each<[string, JobSpec]>([
    ['both', { handler: { handler: 'h', json: 1, payload: Buffer.from('1') } }],
    ['a circle', { handler: { handler: 'h', json: circular } }],
    ['a function', { handler: { handler: 'h', json: () => 1 } }],
    ['a function', { handler: { handler: 'h', json: Math.round } }],
  ])('%s is refused', (_what, spec) => {
    expect(() => specToWire(spec)).toThrow(
      expect.objectContaining({
        facts: expect.objectContaining({
          code: 'invalidArgument',
          violations: [expect.objectContaining({ field: 'handler.json' })],
        }) as unknown,
      }) as Error,
    );
  });
});

it('more specs than one submission may have are refused with their number, before any is looked at', () => {
  const specs = (length: number) => Array.from({ length }, (): JobSpec => ({ handler: { handler: 'h' } }));
  expect(specsToWire(specs(10_000))).toHaveLength(10_000);
  expect(() => specsToWire([...specs(10_000), {} as JobSpec])).toThrow('specs has 10001 jobs; at most 10000');
});
