import type { JobFilter } from '../../index.js';
import { handlerOf } from '../names.js';
import type { Scope } from '../scope.js';
import { listMethods } from './list.js';

it.each([
  ['completed', 'succeeded', 0],
  ['failed', 'failed', 0],
  ['delayed', 'waiting', 0],
  ['prioritized', 'ready', -1],
  ['waiting', 'ready', 0],
] as const)('a page of %s jobs takes one request, however long the queue is', async (type, state, priority) => {
  let requests = 0;
  async function* list({ offset = 0, pageSize = 100 }: JobFilter) {
    for (let at = offset; ; at += 1) {
      if ((at - offset) % pageSize === 0) requests += 1;
      yield { jobId: `job-${at}`, state, spec: { priority, handler: { handler: handlerOf('mail') } } };
    }
  }
  const { getRanges } = listMethods({ queue: 'mail', client: { list } } as unknown as Scope, 'bull:mail');
  const [ids] = await getRanges([type], 900_000, 900_019);
  expect(ids).toEqual(Array.from({ length: 20 }, (_, at) => `job-${900_000 + at}`));
  expect(requests).toBe(1);
});
