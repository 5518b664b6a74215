import { warnOnce } from '../../warnings.js';

/** Like {@link warnOnce}, but the message names the safeguard, so that its reader can find the rule or turn it off. */
export function warnAs(safeguard: string, code: string, key: string, message: string): void {
  warnOnce(code, key, `${message} (safeguard ${safeguard})`);
}
