import { option, UsageError, type Environment } from '@synod/config';
import type { ProxySettings } from './route.js';

export const PROXY_OPTIONS = {
  outboundProxy: option.string({
    summary:
      'Proxy for notifications, http jobs and fetch: http://user:password@host:3128, or "env" to follow HTTPS_PROXY and ' +
      'HTTP_PROXY. Hosts in NO_PROXY are reached directly, and so is the cluster. By default no proxy is used',
    valueName: 'url',
    secret: true,
  }),
};

const URL_ADVICE =
  'such as http://proxy.example.org:3128; characters such as / # ? in a password are written %2F %23 %3F';

/**
 * Builds the settings from the value of `--outbound-proxy` and the environment. Throws UsageError, whose message never
 * quotes a URL, because it may hold a password.
 */
export function proxySettings(value: string | undefined, env: Environment): ProxySettings {
  const noProxy = readVariable(env, 'NO_PROXY') ?? '';
  if (value !== undefined && value !== 'env') {
    const url = parseProxy(value);
    if (url === undefined) throw invalid(`--outbound-proxy must be "env" or an http or https URL, ${URL_ADVICE}`);
    return { isEnabled: true, http: url.href, https: url.href, noProxy };
  }
  const isEnabled = value === 'env';
  const proxyIn = (name: string): string | undefined => {
    const text = readVariable(env, name);
    if (text === undefined) return undefined;
    const url = parseProxy(text.includes('://') ? text : `http://${text}`);
    if (!isEnabled) return url?.origin;
    if (url === undefined)
      throw invalid(`for --outbound-proxy env, ${name} must be an http or https URL, ${URL_ADVICE}`);
    return url.href;
  };
  const http = proxyIn('HTTP_PROXY');
  const https = proxyIn('HTTPS_PROXY');
  if (isEnabled && http === undefined && https === undefined) {
    throw invalid(
      "--outbound-proxy is env, but neither HTTPS_PROXY nor HTTP_PROXY is set: set one, or give the proxy's URL",
    );
  }
  return { isEnabled, http, https, noProxy };
}

/** As in curl, the name in lower case takes precedence, and an empty variable counts as unset. */
function readVariable(env: Environment, name: string): string | undefined {
  return env[name.toLowerCase()]?.trim() || env[name]?.trim() || undefined;
}

function parseProxy(text: string): URL | undefined {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return undefined;
  const url = new URL(text);
  // An unescaped character in a password can turn its start into the port, and the rest into a path or query.
  return url.pathname === '/' && url.search === '' && url.hash === '' ? url : undefined;
}

function invalid(message: string): UsageError {
  return new UsageError({ code: 'invalidValue', option: '--outbound-proxy' }, message);
}
