/** Converts the bytes of a protobuf field to base64 text, which is how Synod's own types hold binary data. */
export function base64FromBytes(bytes: Uint8Array): string {
  if (bytes.length === 0) return '';
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return buffer.toString('base64');
}

const EMPTY = Buffer.alloc(0);

/** Converts base64 text, which is how Synod's own types hold binary data, to bytes for a protobuf field. */
export function bytesFromBase64(text: string): Buffer {
  return text === '' ? EMPTY : Buffer.from(text, 'base64');
}
