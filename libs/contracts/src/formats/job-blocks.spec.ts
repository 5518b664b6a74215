import fc from 'fast-check';
import { anyRecord, contractError } from '../contracts.spec-support.js';
import { decodeJobRecords, encodeJobRecords } from '../index.js';

describe('records of finished jobs in a block', () => {
  it('are the same when they are read again, in their order, unset fields included', () => {
    fc.assert(
      fc.property(fc.array(anyRecord, { maxLength: 20 }), (records) =>
        expect(decodeJobRecords(encodeJobRecords(records))).toStrictEqual(records),
      ),
    );
  });

  it('of another format are unknown, and garbage is damaged', () => {
    expect(contractError(() => decodeJobRecords(Buffer.from('\u0063[]'))).code).toBe('unknownRecord');
    for (const text of ['', '\u0000', '\u0001', '\u0001{}', '\u0001[']) {
      expect(contractError(() => decodeJobRecords(Buffer.from(text))).code).toBe('damagedRecord');
    }
  });
});
