import { warn } from '../errors.js';

/** The members that only BullMQ's backend for Redis has. */
const REDIS_MEMBERS = ['client', 'blockingClient', 'connection', 'blockingConnection', 'redisVersion', 'databaseType'];

function missingClient(): undefined {
  warn(
    'On Synod, there is no Redis client, so client, connection and redisVersion of getBackend() are undefined. ' +
      'In a health check, call queue.isPaused() instead of ping(). bull-board works without a client.',
  );
}

/**
 * Getters for a backend. They don't throw, because bull-board reads `client` to find out whether it is on Redis. They
 * aren't enumerable, so logging a backend causes no warning.
 */
export const MISSING_CLIENT: PropertyDescriptorMap = Object.fromEntries(
  REDIS_MEMBERS.map((name) => [name, { get: missingClient }]),
);
