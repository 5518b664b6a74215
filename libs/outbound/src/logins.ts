import { unescape } from 'node:querystring';
import type { Environment } from '@synod/config';
import type { ProxySettings } from './route.js';

const PROXY_VARIABLE = /_proxy$/i;
/** Finds `user:password` or a token, also in a URL that lacks its scheme or is malformed. */
const LOGIN = /^(?:[\w+.-]+:\/\/)?(.+)@/;
/** A shorter password is masked only together with its user, because masking a common word would damage output. */
const MIN_LONE_SECRET_CHARACTERS = 8;

/** Returns the texts that give away the password of a proxy in these settings or variables. */
export function proxyLogins({ http, https }: ProxySettings, env: Environment): string[] {
  return [...new Set([...[http, https].flatMap(secretsIn), ...proxyLoginsIn(env)])];
}

/** Returns the texts that give away the password in any `*_proxy` variable. */
export function proxyLoginsIn(env: Environment): string[] {
  const names = Object.keys(env).filter((name) => PROXY_VARIABLE.test(name));
  return [...new Set(names.flatMap((name) => secretsIn(env[name])))];
}

/** Returns a URL's login as it is written, decoded, and as it is sent, and its password alone. */
function secretsIn(url: string | undefined): string[] {
  const login = LOGIN.exec(url ?? '')?.[1];
  if (login === undefined) return [];
  const [user = '', ...rest] = login.split(':');
  const password = rest.join(':');
  // Some proxies take a token as the user.
  const secret = password === '' ? user : password;
  const alone = secret.length >= MIN_LONE_SECRET_CHARACTERS ? [secret, unescape(secret)] : [];
  if (password === '' && alone.length === 0) return [];
  return [login, unescape(login), basicCredentials(`${user}:${password}`), ...alone];
}

/** Returns the header that logs in to a proxy, or no header if its URL has no login. */
export function loginHeader({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  return { 'proxy-authorization': `Basic ${basicCredentials(`${username}:${password}`)}` };
}

function basicCredentials(login: string): string {
  return Buffer.from(unescape(login)).toString('base64');
}
