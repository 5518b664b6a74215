// YAML, spreadsheets and people spell the same value in several ways. Each function returns the spelling that the
// cluster accepts, if the meaning is certain. It returns any other text unchanged, for the usual check to accept or
// refuse. So `010`, which is octal in YAML 1.1, and `01/02/2026` are never rewritten.

/** Returns `true` or `false` for the booleans of YAML 1.1 in any case, and for 1 and 0. */
export function plainBoolean(text: string): string {
  if (/^(?:true|yes|y|on|1)$/i.test(text)) return 'true';
  return /^(?:false|no|n|off|0)$/i.test(text) ? 'false' : text;
}

const WITH_RADIX = /^([-+]?)(0x[\da-f]+|0o[0-7]+|0b[01]+)$/i;
const DECIMAL = /^(?:\+|(-))?(?=\.?\d)(\d*)(?:\.(\d*))?(e[-+]?\d+)?$/i;

/** Rewrites numbers such as `+5`, `1_000`, `.5`, `5.` and `0x1F` as decimals. All digits are kept. */
export function plainNumber(text: string): string {
  const joined = text.replaceAll(/(?<=[\da-f])_(?=[\da-f])/gi, '');
  const [, radixSign, digits] = WITH_RADIX.exec(joined) ?? [];
  if (digits !== undefined) return String(radixSign === '-' ? -BigInt(digits) : BigInt(digits));
  const match = DECIMAL.exec(joined);
  if (match === null) return text;
  const [, sign = '', whole, fraction, exponent = ''] = match;
  return `${sign}${whole || '0'}${fraction ? `.${fraction}` : ''}${exponent}`;
}

/** Like {@link plainNumber}, and also rewrites whole numbers such as `5.0` and `1e3`. */
export function plainInteger(text: string): string {
  const number = plainNumber(text);
  const [, sign = '', whole, fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e\+?(\d{1,2}))?$/i.exec(number) ?? [];
  if (whole === undefined) return text;
  if (whole === number.replace('-', '')) return number;
  const places = Number(exponent);
  if (/[1-9]/.test(fraction.slice(places))) return text;
  return String(BigInt(sign + whole + fraction.slice(0, places).padEnd(places, '0')));
}

const YEAR_FIRST = /^(\d{4})([-/.])(\d\d?)\2(\d\d?)$|^(\d{4})(\d\d)(\d\d)$/;

/** Rewrites dates that begin with their year, such as `2026-3-5`, `2026/03/05` and `20260305`. */
export function plainDate(text: string): string {
  const [, ...parts] = YEAR_FIRST.exec(text) ?? [];
  const numbers = parts.filter((part) => /^\d+$/.test(part));
  return numbers.length === 0 ? text : numbers.map((number) => number.padStart(2, '0')).join('-');
}

const TIMESTAMP = /^([\d/.-]+)(?:T|\s+)(\d\d?)(:[\d:.,]+)\s*(?:([-+])(\d)(:\d\d)?|(\S+))?$/i;

/** Like {@link plainDate}, and also rewrites YAML's loose timestamps, such as `2026-3-5 9:30:00 -5`. */
export function plainTime(text: string): string {
  const match = TIMESTAMP.exec(text);
  if (match === null) return plainDate(text);
  const [, date = '', hour = '', rest = '', sign, offsetHour = '', offsetMinutes = '', zone = ''] = match;
  const offset = sign === undefined ? zone : `${sign}0${offsetHour}${offsetMinutes}`;
  return `${plainDate(date)}T${hour.padStart(2, '0')}${rest}${offset}`;
}
