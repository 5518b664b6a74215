import type { WireParameterValue } from '@synod/wire';

/** A JavaScript number holds this many decimal digits without rounding. */
const EXACT_DIGITS = 15;

/** Converts a parameter to its declared type. A number that JavaScript would round stays text. */
export function typedValue({ type, value }: WireParameterValue): string | number | boolean {
  if (type === 'PARAMETER_TYPE_BOOLEAN') return value === 'true';
  if (type === 'PARAMETER_TYPE_INTEGER') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  return type === 'PARAMETER_TYPE_NUMBER' && isExact(value) ? Number(value) : value;
}

function isExact(text: string): boolean {
  const number = Number(text);
  if (String(number) === text) return Math.abs(number) <= Number.MAX_SAFE_INTEGER;
  const digits = text.replace(/e.*/i, '').replaceAll(/\D/g, '').replace(/^0+/, '');
  if (digits === '') return true;
  return digits.length <= EXACT_DIGITS && Math.abs(number) <= Number.MAX_SAFE_INTEGER && Math.abs(number) > 1e-300;
}
