import { count } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { keyPoolKind, storedKey } from '../../records/jobs/idempotency-key.js';
import type { Block } from '../../rows/blocks.js';
import type { RowKind } from '../../rows/rows.js';

const keyBlockRow = record({ kind: keyPoolKind, order: count, keys: list(storedKey) });
export type KeyBlockRow = ValueOf<typeof keyBlockRow>;

/** Keys that were added one after another, oldest first. */
export type KeyBlock = Block<KeyBlockRow>;

export const KEY_BLOCK_ROWS: RowKind<KeyBlock, KeyBlockRow> = {
  letter: 'kb',
  shape: keyBlockRow,
  valueOf: (block) => block.blocks.rowOf(block),
  rowsPerPage: 1,
  changeWeight: 64,
};
