import { wireFromJson } from './message-json.js';

const HALF_OF_A_PAIR = '\udce9';

it.each([
  { exec: { command: HALF_OF_A_PAIR } },
  { exec: { command: 'cat', args: [HALF_OF_A_PAIR] } },
  { exec: { command: 'env', env: { NAME: HALF_OF_A_PAIR } } },
  { exec: { command: 'env', env: { [HALF_OF_A_PAIR]: 'value' } } },
])('a request with text that UTF-8 cannot hold is refused: %j', (spec) => {
  expect(() => wireFromJson('JobSpec', spec)).toThrow('is not valid Unicode');
});

it('a request keeps whole surrogate pairs, and the escapes of a JSON payload', () => {
  const wire = wireFromJson('JobSpec', { uniqueKey: '😀', handler: { handler: 'a', json: HALF_OF_A_PAIR } });
  expect(wire).toMatchObject({ uniqueKey: '😀', handler: { payload: Buffer.from(JSON.stringify(HALF_OF_A_PAIR)) } });
});
