import { unescape } from 'node:querystring';
import type { Environment } from '@synod/config';
import type { ProxySettings } from './route.js';

const PROXY_VARIABLE = /^(https?|ftp|all)_proxy$/i;
/** Finds `user:password`, also in a URL that lacks its scheme or is malformed. */
const LOGIN = /^(?:\w+:\/\/)?([^:]*:(?!\/\/).+)@/;

/**
 * Returns the texts that give away a proxy's password: each login as it stands in its URL, decoded, and as it is sent.
 * The password alone isn't among them, because masking a common word would damage unrelated output.
 */
export function proxyLogins({ http, https }: ProxySettings, env: Environment): string[] {
  const variables = Object.keys(env).filter((name) => PROXY_VARIABLE.test(name));
  const urls = [http, https, ...variables.map((name) => env[name])];
  const logins = urls.flatMap((url) => LOGIN.exec(url ?? '')?.[1] ?? []);
  return [...new Set(logins.flatMap((login) => [login, unescape(login), basicCredentials(login)]))];
}

/** Returns the header that logs in to a proxy, or no header if its URL has no login. */
export function loginHeader({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  return { 'proxy-authorization': `Basic ${basicCredentials(`${username}:${password}`)}` };
}

function basicCredentials(login: string): string {
  return Buffer.from(unescape(login)).toString('base64');
}
