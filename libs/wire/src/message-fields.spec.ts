import { loadWire } from './load.js';
import { messageFields } from './message-fields.js';

const codec = loadWire().messages.SubmitJobsRequest;
const decode = (field: Uint8Array) => codec.deserialize(Buffer.from(field));

/** Job specs of different sizes, chosen so that their protobuf length prefixes take one, two and three bytes. */
const specs = [0, 1, 100, 127, 128, 16_383, 16_384, 70_000].map((length) => ({
  handler: { handler: 'h', payload: Buffer.alloc(length, 1) },
}));
const message = codec.serialize({ specs, idempotencyKey: 'k', idempotencyKeyLifetimeMs: '1000' });

describe('the fields of an encoded message', () => {
  it('together contain the whole message', () => {
    const fields = [...messageFields(message)];
    expect(fields).toHaveLength(specs.length + 2);
    expect(Buffer.concat(fields)).toEqual(message);
    const read = fields.map(decode);
    expect(read.flatMap((field) => field.specs)).toEqual(decode(message).specs);
    expect(read.map((field) => field.idempotencyKey).join('')).toBe('k');
  });

  it('may be unknown fields of any wire type', () => {
    // Encodes four protobuf fields that the schema doesn't have, numbered 100 to 103: a varint, a fixed64, a fixed32
    // and a string.
    const unknown = Buffer.from('a006ffffffffffffffff7fa9060102030405060708b50601020304ba0603616263', 'hex');
    const fields = [...messageFields(Buffer.concat([unknown, message]))];
    expect(fields.slice(0, 4).map((field) => field.length)).toEqual([11, 10, 6, 6]);
    expect(fields.slice(4).flatMap((field) => decode(field).specs)).toHaveLength(specs.length);
  });

  it('malformed input is returned whole, for the decoder to reject', () => {
    for (const bytes of [message.subarray(0, -1), Buffer.from('0b', 'hex'), Buffer.alloc(20, 0xff)])
      expect([...messageFields(bytes)]).toEqual([bytes]);
    expect([...messageFields(Buffer.alloc(0))]).toEqual([]);
  });
});
