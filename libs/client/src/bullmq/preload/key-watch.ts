// Some applications read BullMQ's keys with their own Redis client, and take a missing key for a missing job. An operator
// who hasn't read their code can't know that, so the client that they give to a queue is watched.
import { warn } from '../errors.js';

/** The part of an ioredis client through which all commands go, including pipelines and scripts. */
interface Client {
  sendCommand(command: { readonly args?: readonly unknown[] }, ...rest: unknown[]): unknown;
}

const MAX_WATCHED_QUEUES = 100;

const keyPrefixesByClient = new WeakMap<Client, Set<string>>();

/** Warns once if `connection` is an ioredis client, and sends a command for a key that starts with `keyPrefix`. */
export function watchKeys(connection: unknown, keyPrefix: string): void {
  if (!isIoredis(connection)) return;
  const keyPrefixes = keyPrefixesByClient.get(connection) ?? startWatching(connection);
  if (keyPrefixes.size < MAX_WATCHED_QUEUES) keyPrefixes.add(keyPrefix);
}

function isIoredis(connection: unknown): connection is Client {
  return ['sendCommand', 'defineCommand'].every((name) => typeof Reflect.get(Object(connection), name) === 'function');
}

function startWatching(client: Client): Set<string> {
  const keyPrefixes = new Set<string>();
  keyPrefixesByClient.set(client, keyPrefixes);
  const sendCommand = Reflect.get(client, 'sendCommand');
  client.sendCommand = function (command, ...rest) {
    for (const keyPrefix of keyPrefixes) {
      if (!command.args?.some((arg) => typeof arg === 'string' && arg.startsWith(keyPrefix))) continue;
      warn(
        `The application uses the Redis keys ${keyPrefix}* itself, but that queue's jobs are on Synod. ` +
          'Whatever it builds on those keys, such as its own list of jobs, misses them.',
      );
    }
    return sendCommand.call(this, command, ...rest);
  };
  return keyPrefixes;
}
