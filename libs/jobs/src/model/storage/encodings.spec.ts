import fc from 'fast-check';
import { decodeBase64Into, decodedLength, encodeBase64, isCanonicalBase64 } from './encodings.js';

describe('base64', () => {
  it('agrees with Node.js, and writes nothing outside its range', () => {
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        const text = Buffer.from(bytes).toString('base64');
        expect(encodeBase64({ buffer: bytes, start: 0, end: bytes.length })).toBe(text);
        const target = new Uint8Array(decodedLength(text) + 2).fill(7);
        decodeBase64Into(text, target, 1);
        expect([...target]).toEqual([7, ...bytes, 7]);
      }),
    );
  });

  it('is canonical exactly if a round trip keeps it', () => {
    const texts = fc.array(fc.constantFrom('A', 'B', 'E', 'Q', '/', '=', '=', '-', '\n'), { maxLength: 8 });
    fc.assert(
      fc.property(texts, (digits) => {
        const text = digits.join('');
        return isCanonicalBase64(text) === (Buffer.from(text, 'base64').toString('base64') === text);
      }),
      { numRuns: 5_000 },
    );
  });

  it('handles megabytes', () => {
    const bytes = Buffer.alloc(4 * 2 ** 20, 'synod');
    const text = bytes.toString('base64');
    expect(isCanonicalBase64(text)).toBe(true);
    expect(encodeBase64({ buffer: bytes, start: 0, end: bytes.length }) === text).toBe(true);
  });
});
