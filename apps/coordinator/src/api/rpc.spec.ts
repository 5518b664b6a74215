import { unary } from '@synod/rpc';
import { READ } from './access/permissions.js';
import { defineRpcs, mergeRpcs } from './rpc.js';
import type { Rpcs } from './rpc.js';

describe('the RPCs of features', () => {
  const queues = { rpcs: defineRpcs({ listQueues: { permission: READ, handler: unary(() => ({})) } }) };
  const workers = { rpcs: defineRpcs({ listWorkers: { permission: READ, handler: unary(() => ({})) } }) };

  it('are merged into one table, which does not compile while an RPC of the protos is missing', () => {
    // @ts-expect-error -- all other RPCs are missing
    const rpcs: Rpcs = mergeRpcs([queues, workers] as const);
    expect(Object.keys(rpcs)).toEqual(['listQueues', 'listWorkers']);
  });

  it('do not compile without a permission', () => {
    // @ts-expect-error -- the permission is missing
    const rpcs = defineRpcs({ listQueues: { handler: queues.rpcs.listQueues.handler } });
    expect(rpcs.listQueues.permission).toBeUndefined();
  });

  it('are refused if two features declare the same one', () => {
    expect(() => mergeRpcs([queues, queues])).toThrow('each RPC is declared once');
  });
});
