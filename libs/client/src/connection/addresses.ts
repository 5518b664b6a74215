import { warnOnce } from '../warnings.js';

/** The coordinator addresses that `npm start` and `synod dev` use. */
const DEFAULT_ADDRESSES = ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403'];

/** Returns `given` if set, else the comma-separated addresses in `SYNOD_ADDRESS`, else the local defaults. */
export function addressesOr(
  given: readonly string[] | undefined,
  env: Readonly<Record<string, string | undefined>> = process.env,
): readonly string[] {
  if (given !== undefined) return given;
  const named = (env['SYNOD_ADDRESS'] ?? '')
    .split(',')
    .map((address) => address.trim())
    .filter((address) => address !== '');
  return named.length > 0 ? named : DEFAULT_ADDRESSES;
}

/** Warns of the option `address`, with which a program would silently connect to the default cluster. */
export function warnOfSingleAddress(options: object): void {
  if (!('address' in options) || 'addresses' in options) return;
  warnOnce('SYNOD_OPTION_IGNORED', 'address', "the option `address` is ignored: write `addresses: ['host:port']`");
}
