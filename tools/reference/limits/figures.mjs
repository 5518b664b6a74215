// A figure on the page of limits names a constant in the source, and says how to print its value.

/** The file that has the limits of requests. */
export const WIRE = 'libs/wire/src/limits.ts';

const BYTE_UNITS = [
  [2 ** 40, 'TiB'],
  [2 ** 30, 'GiB'],
  [2 ** 20, 'MiB'],
  [2 ** 10, 'KiB'],
];
const TIME_UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
];

export function count(file, name) {
  return { file, name, format: grouped };
}

export function bytes(file, name) {
  return { file, name, format: (value) => inLargestUnit(value, BYTE_UNITS, 'bytes') };
}

/** The constant is in milliseconds. */
export function duration(file, name) {
  return { file, name, format: (value) => inLargestUnit(value, TIME_UNITS, 'ms') };
}

/** Uses the largest unit in which the value is exact with at most one decimal place. */
function inLargestUnit(value, units, smallest) {
  const [size, unit] = units.find(([step]) => value >= step && (value * 10) % step === 0) ?? [1, smallest];
  return `${grouped(value / size)} ${unit}`;
}

function grouped(value) {
  return value.toLocaleString('en-US');
}
