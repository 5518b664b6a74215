import { givenValues } from '../../convert/parameters.js';
import { typedValue } from './parameters.js';

it.each([
  ['BOOLEAN', 'false', false],
  ['INTEGER', '007', 7],
  ['INTEGER', '1234567890123456789', '1234567890123456789'],
  ['NUMBER', '1.50', 1.5],
  ['NUMBER', '0.30000000000000004', 0.30000000000000004],
  ['NUMBER', '0.1234567890123456789', '0.1234567890123456789'],
  ['NUMBER', '1e999', '1e999'],
  ['NUMBER', '1e-999', '1e-999'],
  ['STRING', '007', '007'],
  ['DATE', '2026-12-20', '2026-12-20'],
] as const)('a handler gets the %s %s as %j', (type, value, typed) => {
  expect(typedValue({ name: 'x', type: `PARAMETER_TYPE_${type}`, value })).toBe(typed);
});

it('a caller gives values of any plain type, but no number that may have lost digits', () => {
  expect(givenValues({ a: 1234567890123456789n, b: 0.5, c: false, d: '' }, 'params')).toEqual({
    a: '1234567890123456789',
    b: '0.5',
    c: 'false',
    d: '',
  });
  for (const x of [2 ** 60, NaN, null, new Date(0), ['a'], '\ud800']) {
    expect(() => givenValues({ x } as never, 'params')).toThrow(/^params\.x /);
  }
});
