/**
 * Checks the B-trees of an LMDB file before LMDB opens it.
 *
 * LMDB trusts the offsets, sizes and page numbers in its pages. With one flipped bit, it can read outside the file or
 * write outside a buffer. The process then crashes, hangs, or carries on with corrupt memory. This check follows every
 * pointer first. It doesn't look at the content of keys and values, which have checksums of their own.
 */
import { closeSync, fstatSync, openSync } from 'node:fs';
import {
  BRANCH,
  LEAF,
  MAX_FILE_BYTES,
  NO_PAGE,
  NODE_HEADER_BYTES,
  NODE_IS_BIG,
  NODE_IS_TREE,
  PAGE_HEADER_BYTES,
  PageFile,
  TREE_DESCRIPTION_BYTES,
  treeDescriptionAt,
} from './lmdb-pages.js';
import type { Meta, TreeDescription } from './lmdb-pages.js';

/** The bits of a page's flags that give its type. LMDB uses the other bits only while it writes the page. */
const PAGE_TYPE_MASK = 0xff;
/** The longest key that the package lmdb writes with our settings. */
const MAX_KEY_BYTES = 1978;
/** The depth of the deepest tree that an LMDB cursor can follow. */
const MAX_DEPTH = 32;
/** The size of a big node's value: its first overflow page, a transaction id, and the number of overflow pages. */
const OVERFLOW_REFERENCE_BYTES = 24;
const META_PAGES = 2;

type TreeKind = 'free' | 'main' | 'named';

/**
 * Returns true if LMDB can safely follow every pointer in the data file `file`. An empty file is well formed. The list
 * of free pages is checked only for writing, because reading doesn't use it.
 */
export function isWellFormed(file: string, purpose: 'reading' | 'writing'): boolean {
  const descriptor = openSync(file, 'r');
  try {
    const { size } = fstatSync(descriptor);
    if (size === 0) return true;
    const pages = PageFile.of(descriptor);
    const [even, odd] = pages?.metas() ?? [];
    if (pages === undefined || even === undefined || odd === undefined) return false;
    const newest = odd.transactionId > even.transactionId ? odd : even;
    // Transactions choose their meta page by the parity of the newest id. That is another page only if an id is damaged.
    const chosen = newest.transactionId % 2n === 0n ? even : odd;
    return [...new Set([newest, chosen])].every((meta) => {
      if ((Number(meta.lastPage) + 1) * pages.pageBytes > MAX_FILE_BYTES) return false;
      const check = new CommitCheck(pages, meta, size);
      return check.tree(meta.main, 'main') && (purpose === 'reading' || check.tree(meta.free, 'free'));
    });
  } finally {
    closeSync(descriptor);
  }
}

/** Checks the trees that one meta page points to. Each method returns false at the first sign of damage. */
class CommitCheck {
  /** For each page of the file, 1 if a pointer to it has been found. In an intact file, no page has two pointers. */
  private readonly isUsed: Uint8Array;
  /** Buffers that no page currently occupies. Reusing them avoids an allocation for each page. */
  private readonly spareBuffers: Buffer[] = [];

  constructor(
    private readonly pages: PageFile,
    private readonly meta: Meta,
    fileBytes: number,
  ) {
    this.isUsed = new Uint8Array(Math.min(Number(meta.lastPage) + 1, Math.floor(fileBytes / pages.pageBytes)));
  }

  tree({ flags, depth, root }: TreeDescription, kind: TreeKind): boolean {
    // Flags would select another page layout, which our trees never use. The free tree's flags are the file's settings.
    if (flags !== 0 && kind !== 'free') return false;
    if (root === NO_PAGE) return true;
    return depth >= 1 && depth <= MAX_DEPTH && this.subtree(Number(root), depth, kind);
  }

  private subtree(number: number, depth: number, kind: TreeKind): boolean {
    if (!this.markUsed(number, 1)) return false;
    const page = this.pages.page(BigInt(number), this.spareBuffers.pop());
    if (page === undefined) return false;
    const isIntact = this.header(page, number, depth === 1 ? LEAF : BRANCH) && this.nodes(page, depth, kind);
    this.spareBuffers.push(page);
    return isIntact;
  }

  private header(page: Buffer, number: number, type: number): boolean {
    const isThisPage = page.readBigUInt64LE(0) === BigInt(number);
    // LMDB would take a page of a later transaction for its own copy, and write to the read-only memory map.
    const isCommitted = page.readBigUInt64LE(8) <= this.meta.transactionId;
    return isThisPage && isCommitted && (page.readUInt16LE(18) & PAGE_TYPE_MASK) === type;
  }

  /** Checks a page's nodes. Their offsets follow the header, and the nodes lie at the end, with free space between. */
  private nodes(page: Buffer, depth: number, kind: TreeKind): boolean {
    const freeStart = PAGE_HEADER_BYTES + page.readUInt16LE(20);
    const freeEnd = PAGE_HEADER_BYTES + page.readUInt16LE(22);
    const count = (freeStart - PAGE_HEADER_BYTES) / 2;
    // LMDB aborts the process on a branch page with only one child, except in the free tree.
    const leastCount = depth > 1 && kind !== 'free' ? 2 : 1;
    if (!Number.isInteger(count) || count < leastCount || freeStart > freeEnd || freeEnd > page.length) return false;
    for (let index = 0; index < count; index++) {
      const at = PAGE_HEADER_BYTES + page.readUInt16LE(PAGE_HEADER_BYTES + index * 2);
      if (at < freeEnd || at + NODE_HEADER_BYTES > page.length) return false;
      const keyBytes = page.readUInt16LE(at + 6);
      const keyEnd = at + NODE_HEADER_BYTES + keyBytes;
      if (keyBytes > MAX_KEY_BYTES || keyEnd > page.length) return false;
      const isIntact =
        depth === 1 ? this.value(page, at, keyEnd, kind) : this.subtree(page.readUIntLE(at, 6), depth - 1, kind);
      if (!isIntact) return false;
    }
    return true;
  }

  private value(page: Buffer, nodeAt: number, valueAt: number, kind: TreeKind): boolean {
    const valueBytes = page.readUInt32LE(nodeAt);
    const flags = page.readUInt16LE(nodeAt + 4);
    if (valueAt + (flags === NODE_IS_BIG ? OVERFLOW_REFERENCE_BYTES : valueBytes) > page.length) return false;
    if (kind === 'main') {
      const isTree = flags === NODE_IS_TREE && valueBytes === TREE_DESCRIPTION_BYTES;
      return isTree && this.tree(treeDescriptionAt(page, valueAt), 'named');
    }
    if (flags !== NODE_IS_BIG) return flags === 0;
    const firstPage = Number(page.readBigUInt64LE(valueAt));
    const pageCount = Number(page.readBigUInt64LE(valueAt + 16));
    return PAGE_HEADER_BYTES + valueBytes <= pageCount * page.length && this.markUsed(firstPage, pageCount);
  }

  private markUsed(first: number, count: number): boolean {
    if (first < META_PAGES || first + count > this.isUsed.length) return false;
    if (this.isUsed.subarray(first, first + count).includes(1)) return false;
    this.isUsed.fill(1, first, first + count);
    return true;
  }
}
