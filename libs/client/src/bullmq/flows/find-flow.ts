import type { Job, SynodClient } from '../../index.js';
import { keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { SharedReads } from '../shared-reads.js';
import { tokenLabelOf } from './ids.js';

const readsByClient = new WeakMap<SynodClient, SharedReads<Job | undefined>>();

/** Finds the workflow of a child with a generated id. Lookups of its children at the same time share the search. */
export function findFlowOfChild({ client }: Scope, rootId: string, step: string): Promise<Job | undefined> {
  const reads = readsByClient.get(client) ?? new SharedReads<Job | undefined>();
  readsByClient.set(client, reads);
  const filter = { uniqueKey: keyOf('id', rootId), labels: tokenLabelOf(step) };
  return reads.read(JSON.stringify(filter), async () => {
    for await (const flow of client.list({ ...filter, view: 'summary' })) return flow;
    return undefined;
  });
}
