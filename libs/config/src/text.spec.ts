import { decodeText } from './text.js';

const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');

describe('decodeText', () => {
  it.each([
    ['UTF-8', Buffer.from('a: é\n')],
    ['UTF-8 with a byte-order mark', Buffer.from('\ufeffa: é\n')],
    ['UTF-16, little end first', utf16('a: é\n')],
    ['UTF-16, big end first', utf16('a: é\n').swap16()],
    ['lines that end as those of Windows', Buffer.from('a: é\r\n')],
    ['lines that end as those of an old Mac', Buffer.from('a: é\r')],
  ])('reads %s', (_, bytes) => {
    expect(decodeText(bytes, 'x')).toBe('a: é\n');
  });

  it.each([
    ['Latin-1', Buffer.from('one\ntwo é\nthree', 'latin1'), 'x:2 is not UTF-8'],
    ['UTF-16 without a mark', Buffer.from('one\ntwo', 'utf16le'), 'x:1 contains a NUL'],
    ['half of UTF-16', utf16('one').subarray(0, 5), 'x:1 begins as UTF-16'],
    ['half a letter at the end', Buffer.from('one\né').subarray(0, 5), 'x:2 is not UTF-8'],
  ])('refuses %s, with its line', (_, bytes, message) => {
    expect(() => decodeText(bytes, 'x')).toThrow(message);
  });
});
