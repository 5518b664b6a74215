import { randomBytes } from 'node:crypto';
import { MAX_MESSAGE_BYTES } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireFetchHistoryResponse, WireFetchHistoryResponseInput } from '@synod/wire';
import { inFragments, withWholeBlocks } from './history-fragments.js';

const { FetchHistory } = services.PaxosService.service;

it('a block that is larger than a message arrives whole, between its neighbours', async () => {
  const blocks = [10, MAX_MESSAGE_BYTES + 1, 10, 10].map((bytes, part) => ({ part, records: randomBytes(bytes) }));
  async function* served(): AsyncGenerator<WireFetchHistoryResponseInput> {
    yield { blocks: blocks.slice(0, 3) };
    yield { blocks: blocks.slice(3) };
  }
  async function* transported(): AsyncGenerator<WireFetchHistoryResponse> {
    for await (const response of inFragments(served())) {
      const encoded = FetchHistory.responseSerialize(response);
      expect(encoded.length).toBeLessThan(MAX_MESSAGE_BYTES);
      yield FetchHistory.responseDeserialize(encoded);
    }
  }
  const isIntact: unknown[] = [];
  for await (const response of withWholeBlocks(transported())) {
    isIntact.push(...response.blocks.map(({ part, records }) => [part, blocks[part]?.records.equals(records)]));
  }
  expect(isIntact).toEqual([0, 1, 2, 3].map((part) => [part, true]));
});
