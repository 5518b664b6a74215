import { mintJobId } from '@synod/jobs';
import { SeenJobIds } from './seen-job-ids.js';

test('seen job ids are exactly those that were added', () => {
  const idOf = (slot: number) => mintJobId(0, slot, 0);
  const batches = [[18, 16, 15], [], [12], [9, 4], [3, 2]];
  const seen = new SeenJobIds();
  for (const slots of batches) seen.add(slots.map(idOf));
  const slots = Array.from({ length: 20 }, (_, at) => 20 - at);
  expect(slots.filter((slot) => seen.has(idOf(slot)))).toEqual(batches.flat());
});
