import fc from 'fast-check';
import { decodeBase64Into, decodedLength, encodeBase64, isCanonicalBase64, utf8FromBase64 } from './encodings.js';

const CANONICAL = /^(?:[A-Z/]{4})*(?:[A-Z/][AQ]==|[A-Z/]{2}[AEQ]=)?$/;

describe('base64', () => {
  it('agrees with Node.js, and writes nothing outside its range', () => {
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        const text = Buffer.from(bytes).toString('base64');
        const memory = new Uint8Array(decodedLength(text) + 3).fill(7);
        const view = memory.subarray(1);
        decodeBase64Into(text, view, 1);
        expect([...memory]).toEqual([7, 7, ...bytes, 7]);
        expect(encodeBase64({ buffer: view, start: 1, end: 1 + bytes.length })).toBe(text);
      }),
    );
  });

  it('is canonical exactly if a round trip keeps it', () => {
    const texts = fc.array(fc.constantFrom('A', 'B', 'E', 'Q', '/', '=', '=', '-', '\n', 'Ł'), { maxLength: 8 });
    fc.assert(
      fc.property(texts, (digits) => {
        const text = digits.join('');
        return isCanonicalBase64(text) === CANONICAL.test(text);
      }),
      { numRuns: 5_000 },
    );
  });

  it('is decoded as UTF-8 exactly if `decodeURIComponent` accepts its bytes', () => {
    const pieces = fc.constantFrom('00', '41', '80', 'c0', 'c3a9', 'e2', 'eda080', 'efbbbf', 'f09f9880', 'f4908080');
    fc.assert(
      fc.property(fc.array(pieces, { maxLength: 3 }), (chosen) => {
        const hex = chosen.join('');
        const text = utf8FromBase64(Buffer.from(hex, 'hex').toString('base64'));
        const decode = () => decodeURIComponent(hex.replaceAll(/../g, '%$&'));
        if (text === undefined) expect(decode).toThrow('URI malformed');
        else expect(text).toBe(decode());
      }),
      { numRuns: 1_000 },
    );
  });

  it('handles megabytes', () => {
    const bytes = Buffer.alloc(4 * 2 ** 20, 'synod');
    const text = bytes.toString('base64');
    expect(isCanonicalBase64(text)).toBe(true);
    expect(encodeBase64({ buffer: bytes, start: 0, end: bytes.length }) === text).toBe(true);
  });
});
