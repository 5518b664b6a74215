import type { WireFetchHistoryResponse, WireFetchHistoryResponseInput } from '@synod/wire';

// A block holds at least one job, and a workflow with its results can be larger than a message between members.

const FRAGMENT_BYTES = 2 * 2 ** 20;

/** Sends each large block in several messages. Only for a member that asked with `acceptsFragments`. */
export async function* inFragments(
  responses: AsyncIterable<WireFetchHistoryResponseInput>,
): AsyncGenerator<WireFetchHistoryResponseInput> {
  for await (const response of responses) {
    const { blocks = [] } = response;
    if (blocks.every(({ records = '' }) => records.length <= FRAGMENT_BYTES)) {
      yield response;
      continue;
    }
    for (const block of blocks) {
      let rest = block.records as Uint8Array;
      for (; rest.length > FRAGMENT_BYTES; rest = rest.subarray(FRAGMENT_BYTES)) {
        yield { fragment: rest.subarray(0, FRAGMENT_BYTES) };
      }
      yield { ...response, blocks: [{ ...block, records: rest }] };
    }
  }
}

/** Puts the blocks that {@link inFragments} has split together again. */
export async function* withWholeBlocks(
  responses: AsyncIterable<WireFetchHistoryResponse>,
): AsyncGenerator<WireFetchHistoryResponse> {
  const fragments: Uint8Array[] = [];
  for await (const response of responses) {
    const [first, ...others] = response.blocks;
    if (response.fragment.length > 0) fragments.push(response.fragment);
    else if (first === undefined || fragments.length === 0) yield response;
    else {
      const records = Buffer.concat([...fragments.splice(0), first.records]);
      yield { ...response, blocks: [{ ...first, records }, ...others] };
    }
  }
}
