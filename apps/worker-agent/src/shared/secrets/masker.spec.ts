import { SECRET_MASK } from '@synod/jobs';
import { masked, Masker } from './masker.js';

const bytes = (...texts: string[]) => texts.map((text) => Buffer.from(text));

/**
 * Masks secret values in the simplest way, by trying each value at each position of the text. The tests compare the
 * real masker with this function.
 */
function naivelyMasked(text: string, values: readonly string[]): string {
  const letters = text.split('');
  for (let at = 0; at < text.length; at += 1) {
    for (const value of values) if (text.startsWith(value, at)) letters.fill('*', at, at + value.length);
  }
  return letters.join('').replaceAll(/\*+/g, SECRET_MASK);
}

describe('masking output', () => {
  test('finds values that overlap or contain each other, in every short text and however it is cut', () => {
    const values = ['0101', '010110', '1111', '00100'];
    const wrong: string[] = [];
    for (let number = 0; number < 2 ** 10; number += 1) {
      const text = number.toString(2).padStart(10, '0');
      for (const size of [1, 3, 10]) {
        const masker = new Masker(bytes(...values));
        const parts = bytes(...(text.match(new RegExp(`.{1,${size}}`, 'g')) ?? [])).map((it) => masker.push(it));
        if ([...parts, masker.end()].join('') !== naivelyMasked(text, values)) wrong.push(`${text} by ${size}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  test('holds back only what may become a value', () => {
    const masker = new Masker(bytes('hunter2'));
    expect(bytes('a line\n', 'the hunt', ' is on').map((it) => String(masker.push(it)))).toEqual([
      'a line\n',
      'the ',
      'hunt is on',
    ]);
  });

  test('finds a value without the blanks around it, and leaves very short ones', () => {
    expect(String(masked(Buffer.from('1 voilà.'), bytes(' voilà\n', '1', '     ', '')))).toBe(`1 ${SECRET_MASK}.`);
  });
});
