import type { SynodClient } from '../index.js';

/**
 * Keeps what a call has read until the pending promise callbacks have run, so no other reply can arrive meanwhile. BullMQ
 * often follows a call at once with others about the same jobs, and those then need fewer requests.
 */
export class Recent<Value> {
  private readonly byClient = new Map<SynodClient, Map<string, Value>>();

  set(client: SynodClient, key: string, value: Value): void {
    if (this.byClient.size === 0) process.nextTick(() => this.byClient.clear());
    const values = this.byClient.get(client) ?? new Map<string, Value>();
    this.byClient.set(client, values.set(key, value));
  }

  get(client: SynodClient, key: string): Value | undefined {
    return this.byClient.get(client)?.get(key);
  }
}
