import { loadPackage } from './load-package.js';

interface IoRedis {
  readonly Redis: new (url: string, options: { maxRetriesPerRequest: null }) => RedisClient;
}

export interface RedisClient {
  info(section: string): Promise<string>;
  wait(replicas: number, timeoutMs: number): Promise<number>;
  quit(): Promise<unknown>;
}

/** Connects with ioredis, with the setting that BullMQ's workers require. */
export function connectToRedis(address: string, packages: string): RedisClient {
  const { Redis } = loadPackage<IoRedis>('ioredis', packages);
  return new Redis(`redis://${address}`, { maxRetriesPerRequest: null });
}
