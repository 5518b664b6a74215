import { unescape } from 'node:querystring';

/** Captures the credentials in a variable such as `HTTPS_PROXY=http://user:password@host`. The scheme is optional. */
const PROXY_WITH_CREDENTIALS = /^\w+_proxy=(?:[a-z][a-z0-9+.-]*:\/\/)?(.+)@/i;

/**
 * Returns what to mask because of the proxy variables among a container's `NAME=value` entries. The engines add such
 * variables by themselves: Docker from its client's `config.json`, and Podman from its environment and configuration.
 */
export function proxyPasswords(variables: readonly string[]): Buffer[] {
  const forms = variables.flatMap((entry) => {
    const [, credentials] = PROXY_WITH_CREDENTIALS.exec(entry) ?? [];
    if (credentials === undefined) return [];
    const [user = '', ...rest] = credentials.split(':');
    const password = rest.join(':');
    // Some proxies take a token as the user. A password that is too short to be masked alone is masked with its user.
    const secret = password === '' ? user : password;
    const header = Buffer.from(`${unescape(user)}:${unescape(password)}`).toString('base64');
    return [secret, unescape(secret), credentials, header];
  });
  return [...new Set(forms)].map((form) => Buffer.from(form));
}
