// The variables that stand in for the options of `useSynod`, for an application whose code can't be changed.
import { resolve } from 'node:path';
import type { LimitKeyFunction } from '../index.js';
import type { ConnectionOptions } from './connection.js';
import { checkNamespace } from './names.js';

type Environment = Readonly<Record<string, string | undefined>>;

export const VARIABLES = {
  prefix: 'SYNOD_BULLMQ_PREFIX',
  sharedQueues: 'SYNOD_BULLMQ_SHARED_QUEUES',
  limitKey: 'SYNOD_BULLMQ_LIMIT_KEY',
  inheritLimitKey: 'SYNOD_BULLMQ_INHERIT_LIMIT_KEY',
  prefetch: 'SYNOD_BULLMQ_PREFETCH',
} as const;

/** Kubernetes sets such variables for a service whose name starts with `synod-bullmq`. */
const SERVICE_LINK = /_(SERVICE_HOST|PORT)(_|$)/;

/**
 * Returns `options`, with the variables' values for those that it leaves out. An empty variable counts as not set.
 * Loads the module with the key function. Throws for an unknown variable, an invalid value, or two different prefixes.
 */
export function withEnvironment(options: ConnectionOptions = {}, env: Environment = process.env): ConnectionOptions {
  refuseUnknownVariables(env);
  return {
    ...options,
    prefix: prefixOf(options.prefix, env[VARIABLES.prefix]),
    sharedQueues: options.sharedQueues ?? readBoolean(env, VARIABLES.sharedQueues),
    limitKey: options.limitKey ?? loadLimitKey(env[VARIABLES.limitKey]),
    inheritLimitKey: options.inheritLimitKey ?? readBoolean(env, VARIABLES.inheritLimitKey),
    prefetch: options.prefetch ?? readBoolean(env, VARIABLES.prefetch),
  };
}

function refuseUnknownVariables(env: Environment): void {
  const known: readonly string[] = Object.values(VARIABLES);
  for (const name of Object.keys(env)) {
    if (!name.startsWith('SYNOD_BULLMQ_') || known.includes(name) || SERVICE_LINK.test(name)) continue;
    throw new TypeError(`${name} is not a variable of Synod. Those for BullMQ are ${known.join(', ')}`);
  }
}

/** The option doesn't win here, because an operator who sets the variable relies on it to keep two stages apart. */
function prefixOf(option: string | undefined, variable: string | undefined): string | undefined {
  if (!variable) return option;
  checkNamespace(variable, VARIABLES.prefix);
  if (option !== undefined && option !== variable) {
    throw new TypeError(
      `${VARIABLES.prefix} is "${variable}", but the option prefix of useSynod() is "${option}": remove one of them`,
    );
  }
  return variable;
}

function readBoolean(env: Environment, name: string): boolean | undefined {
  const value = env[name];
  if (!value) return undefined;
  if (/^(true|1)$/i.test(value)) return true;
  if (/^(false|0)$/i.test(value)) return false;
  throw new TypeError(`${name} must be true or false, not "${value}"`);
}

function loadLimitKey(path: string | undefined): LimitKeyFunction | undefined {
  if (!path) return undefined;
  const file = resolve(path);
  const exported = loadModule(file) as { readonly limitKey?: unknown; readonly default?: unknown } | undefined;
  const limitKey = [exported?.limitKey, exported?.default, exported].find((value) => typeof value === 'function');
  if (!limitKey) {
    throw new TypeError(
      `${VARIABLES.limitKey} names ${file}, which must export a function as limitKey or as its default, ` +
        'such as ({ data }) => data.orgId',
    );
  }
  return limitKey as LimitKeyFunction;
}

/** Loads CommonJS or an ES module. It can't wait for `import()`, because BullMQ creates a backend in a constructor. */
function loadModule(file: string): unknown {
  // Bundlers would replace an imported `createRequire` with their own.
  // eslint-disable-next-line no-restricted-syntax -- this loads a module, and neither watches nor patches the runtime
  const load = process.getBuiltinModule('node:module').createRequire(file);
  try {
    return load(file);
  } catch (cause) {
    const { code, message = String(cause) } = cause as Partial<NodeJS.ErrnoException>;
    const reason = code === 'ERR_REQUIRE_ASYNC_MODULE' ? 'it must not use top-level await' : message.split('\n')[0];
    throw new Error(`${VARIABLES.limitKey} names ${file}, which can't be loaded: ${reason}`, { cause });
  }
}
