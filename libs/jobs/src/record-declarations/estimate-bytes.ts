/** What a number, a flag, or the quotes and the comma around a text take. */
const VALUE_BYTES = 4;
/** The estimate of an object is remembered from this size on. Smaller objects are quicker to measure again. */
const REMEMBERED_BYTES = 4_096;

const remembered = new WeakMap<object, number>();

/**
 * Estimates the size of an immutable value as JSON, without encoding it. Use it to split work before encoding. A value
 * that occurs twice counts twice, even if it is one object in memory.
 *
 * Text counts one byte for each UTF-16 code unit, while UTF-8 may take three and a JSON escape six. The names of fields
 * count too, and may change between versions, so the estimate must not decide what a command does.
 */
export function estimateBytes(value: unknown): number {
  if (typeof value === 'string') return VALUE_BYTES + value.length;
  if (typeof value !== 'object' || value === null) return VALUE_BYTES;
  const known = remembered.get(value);
  if (known !== undefined) return known;
  // Most items and fields are simple values, so the loops measure those without a recursive call.
  let bytes = VALUE_BYTES;
  if (Array.isArray(value)) {
    // The arrays are of many kinds, and for those `for...of` allocates an object for each item.
    for (let at = 0; at < value.length; at += 1) {
      const item: unknown = value[at];
      if (typeof item === 'object') bytes += estimateBytes(item);
      else bytes += typeof item === 'string' ? VALUE_BYTES + item.length : VALUE_BYTES;
    }
  } else {
    for (const name in value) {
      const field: unknown = value[name as keyof typeof value];
      if (field === undefined) continue;
      bytes += VALUE_BYTES + name.length;
      if (typeof field === 'object') bytes += estimateBytes(field);
      else bytes += typeof field === 'string' ? VALUE_BYTES + field.length : VALUE_BYTES;
    }
  }
  if (bytes >= REMEMBERED_BYTES) remembered.set(value, bytes);
  return bytes;
}
