/**
 * Estimates the encoded size of a request, or of a part of one. Strings count three bytes per UTF-16 code unit, which is
 * the maximum in UTF-8.
 */
export function requestBytes(request: object): number {
  let bytes = 0;
  // This runs for every job, so it is one loop without further calls. The list grows by the nested objects.
  const objects = [request as Record<string, unknown>];
  for (const object of objects) {
    for (const key in object) {
      const value = object[key];
      if (value === undefined || value === null) continue;
      bytes += 8 + key.length;
      if (typeof value === 'string') bytes += 3 * value.length;
      else if (ArrayBuffer.isView(value)) bytes += value.byteLength;
      else if (typeof value === 'object') objects.push(value as Record<string, unknown>);
    }
  }
  return bytes;
}
