import { inspect } from 'node:util';
import { PROGRESS_VALUE_MAX_BYTES } from '@synod/wire';
import { SecretMask } from './secret-mask.js';
import { describeThrown } from './thrown.js';

const MASK = '[synod:secret]';

const maskOf = (payload: unknown) => new SecretMask(Buffer.from(JSON.stringify(payload)));

test.each([`it's "a"\tb`, 'C:\\temp', 'a+b c%20', 'größe🙂'])('%j is masked however Node quotes it', (secret) => {
  const mask = maskOf({ secret });
  expect(mask.apply(JSON.stringify(JSON.stringify([secret])))).toBe(`"[\\"${MASK}\\"]"`);
  expect(mask.apply(inspect(secret)).slice(1, -1)).toBe(MASK);
  expect(mask.apply(`?a=${encodeURIComponent(secret)}&b`)).toBe(`?a=${MASK}&b`);
});

test('a secret is masked after a character that makes its start look like an escape', () => {
  expect(maskOf(['token', 'abcdef']).apply('C:\\token 100%abcdef')).toBe(`C:\\${MASK} 100%${MASK}`);
});

test('the part of a secret that JSON.parse quotes is masked', () => {
  const secret = 'sk-4eC39HqLyjWDarjtT1zdp7dc';
  expect.assertions(1);
  try {
    JSON.parse(secret);
  } catch (error) {
    expect(describeThrown(error, maskOf(secret)).message).toContain(`"${MASK}"`);
  }
});

test('a payload that is not JSON counts as one string', () => {
  expect(new SecretMask(Buffer.from('open sesame\n')).apply('say open sesame, open')).toBe(`say ${MASK}, open`);
});

test('keys, short values, booleans and null are not masked', () => {
  const text = JSON.stringify({ user: 'ada', admin: true, team: null });
  expect(maskOf(JSON.parse(text)).apply(text)).toBe(text);
  expect(maskOf(null).apply('null')).toBe('null');
});

test('overlapping secrets become one mask, which a second pass leaves alone', () => {
  const mask = maskOf(['top secret', 'secret plan', 'synod']);
  expect(mask.apply(mask.apply('a top secret plan'))).toBe(`a ${MASK}`);
});

test('a mask never splits a character', () => {
  expect(maskOf('012345678ä').apply('012345678ö!')).toBe(`${MASK}!`);
});

test('a payload with many values leaves other text readable', () => {
  const values = Array.from({ length: 20_000 }, (_, index) => `id-${index}-x`);
  expect(maskOf(values).apply('row id-19999-x is done')).toBe(`row ${MASK} is done`);
});

test('a progress value that its masks make too large becomes one mask', () => {
  const json = JSON.stringify(Array.from({ length: PROGRESS_VALUE_MAX_BYTES / 8 }, () => 1234));
  expect(maskOf(1234).applyToProgressValue(json)).toBe(JSON.stringify(MASK));
});

test('a secret is masked in the causes and inner errors of a stack, and in a thrown string', () => {
  const mask = maskOf('hunter2');
  const error = new AggregateError([new Error('a hunter2')], 'b hunter2', { cause: { login: 'hunter2' } });
  const { message, stack } = describeThrown(error, mask);
  expect(message).toBe(`b ${MASK}`);
  expect(stack?.split(MASK)).toHaveLength(4);
  expect(describeThrown('c hunter2', mask).message).toBe(`c ${MASK}`);
});
