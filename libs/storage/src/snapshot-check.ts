/**
 * Detects damage that would make LMDB silently lose its last commit.
 *
 * An LMDB file has two meta pages, which point to the last two commits (snapshots). LMDB opens the one with the higher
 * transaction id. The meta pages have no checksum, so one flipped bit can make it open the older snapshot. The lost
 * commit may hold a Paxos promise that was already acknowledged (pitfalls P2 and P3).
 *
 * LMDB's API can't read the other snapshot without rolling back to it, so this module parses the file itself, before
 * LMDB opens it. Each snapshot has a manifest record with our own commit counter. In an intact file, one snapshot is
 * ahead of the other by exactly one in both the transaction id and that counter.
 *
 * The parser expects the little-endian page layout of package lmdb 3.5.6 (data version 2). It also expects the main
 * tree and the manifest's tree to be a single page each. That holds because they have only four and three records, and
 * LMDB moves large values, such as the identity record, to overflow pages. The peers record can be large too, and is
 * kept in another tree.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync } from 'node:fs';
import { decodeManifest, MANIFEST_KEY } from './head-records.js';
import type { Manifest } from './head-records.js';

const MAGIC = 0xbeefc0de;
const PAGE_HEADER_BYTES = 24;
const LEAF = 0x02;
const NODE_IS_TREE = 0x02;
const NODE_IS_BIG = 0x01;
const PAGE_SIZES = [4096, 8192, 16384, 32768, 65536];
const NO_PAGE = 0xffff_ffff_ffff_ffffn;
/** The largest plausible size of an LMDB file. A meta page that claims a larger size is treated as damaged. */
const MAX_FILE_BYTES = 2 ** 44;

export type SnapshotCheck =
  | { readonly kind: 'unformatted' }
  | { readonly kind: 'intact'; readonly newest: Manifest }
  | { readonly kind: 'damaged'; readonly detail: string }
  | { readonly kind: 'foreign'; readonly detail: string };

interface Meta {
  readonly transactionId: bigint;
  readonly mainDepth: number;
  readonly mainRoot: bigint;
  readonly lastPage: bigint;
}

type Found = { readonly manifest: Manifest } | { readonly nothing: true } | { readonly damage: string };

class PageFile {
  constructor(
    private readonly descriptor: number,
    readonly pageBytes: number,
  ) {}

  page(number: bigint): Buffer | undefined {
    const at = number * BigInt(this.pageBytes);
    if (at > BigInt(Number.MAX_SAFE_INTEGER)) return undefined;
    const bytes = Buffer.alloc(this.pageBytes);
    return readSync(this.descriptor, bytes, 0, this.pageBytes, Number(at)) === this.pageBytes ? bytes : undefined;
  }
}

/**
 * Checks that the last two commits of the LMDB data file `file` are consistent. `treeName` is the tree that holds the
 * manifest. Damage is reported in the result; only I/O errors throw.
 */
export function checkSnapshots(file: string, treeName: string): SnapshotCheck {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size === 0) return { kind: 'unformatted' };
    const head = Buffer.alloc(168);
    if (readSync(descriptor, head, 0, head.length, 0) < head.length) return damaged('the file is cut short');
    if (head.readUInt32LE(24) !== MAGIC)
      return { kind: 'foreign', detail: 'no LMDB file, or its first page is damaged' };
    if (head.readUInt32LE(28) % 0x10000 !== 2) return { kind: 'foreign', detail: 'an LMDB file of another version' };
    const pageBytes = head.readUInt32LE(48);
    if (!PAGE_SIZES.includes(pageBytes)) return damaged('the page size makes no sense');
    return compare(new PageFile(descriptor, pageBytes), treeName);
  } finally {
    closeSync(descriptor);
  }
}

/** True if both meta pages are intact or the file is empty, so that LMDB won't crash on them. */
export function hasMetaPages(file: string): boolean {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size === 0) return true;
    const head = Buffer.alloc(168);
    if (readSync(descriptor, head, 0, head.length, 0) < head.length) return false;
    const pages = new PageFile(descriptor, head.readUInt32LE(48));
    if (!PAGE_SIZES.includes(pages.pageBytes)) return false;
    return readMeta(pages, 0n) !== undefined && readMeta(pages, 1n) !== undefined;
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Pads an LMDB file with zeros to the length that its meta pages claim. LMDB maps the file into memory, so reading past
 * the end of a truncated file would crash the process with SIGBUS. Reading zeros gives a detectable error instead. A
 * short file isn't always damaged: LMDB may leave unused pages at the end unwritten.
 */
export function fillUp(file: string): void {
  const descriptor = openSync(file, 'r+');
  try {
    const { size } = fstatSync(descriptor);
    const head = Buffer.alloc(168);
    if (readSync(descriptor, head, 0, head.length, 0) < head.length) return;
    const pages = new PageFile(descriptor, head.readUInt32LE(48));
    if (!PAGE_SIZES.includes(pages.pageBytes)) return;
    const lastPages = [0n, 1n].map((number) => readMeta(pages, number)?.lastPage ?? 0n);
    const needed = Math.max(...lastPages.map((last) => (Number(last) + 1) * pages.pageBytes));
    if (needed > size && needed <= MAX_FILE_BYTES) ftruncateSync(descriptor, needed);
  } finally {
    closeSync(descriptor);
  }
}

function damaged(detail: string): SnapshotCheck {
  return { kind: 'damaged', detail };
}

function compare(file: PageFile, treeName: string): SnapshotCheck {
  const metas = [readMeta(file, 0n), readMeta(file, 1n)];
  const [first, second] = metas;
  if (first === undefined || second === undefined) return damaged('a meta page is damaged');
  const [newer, older] = first.transactionId > second.transactionId ? [first, second] : [second, first];
  if (newer.transactionId === 0n) return { kind: 'unformatted' };
  if (newer !== metas[Number(newer.transactionId % 2n)] || newer.transactionId - older.transactionId !== 1n) {
    return damaged('the transaction ids of the meta pages do not fit together');
  }
  const now = findManifest(file, newer, treeName);
  const before = findManifest(file, older, treeName);
  if ('damage' in now) return damaged(now.damage);
  if ('damage' in before) return damaged(before.damage);
  if ('nothing' in now) return 'nothing' in before ? { kind: 'unformatted' } : damaged('the newest manifest is gone');
  const expected = 'nothing' in before ? 1 : before.manifest.commitSequence + 1;
  if (now.manifest.commitSequence !== expected) return damaged('the snapshots are not of consecutive commits');
  return { kind: 'intact', newest: now.manifest };
}

function readMeta(file: PageFile, number: bigint): Meta | undefined {
  const page = file.page(number);
  if (page === undefined || page.readUInt32LE(24) !== MAGIC || page.readUInt32LE(28) % 0x10000 !== 2) return undefined;
  if (page.readUInt32LE(48) !== file.pageBytes) return undefined;
  return {
    mainDepth: page.readUInt16LE(102),
    mainRoot: page.readBigUInt64LE(136),
    lastPage: page.readBigUInt64LE(144),
    transactionId: page.readBigUInt64LE(152),
  };
}

function findManifest(file: PageFile, meta: Meta, treeName: string): Found {
  if (meta.mainRoot === NO_PAGE) return { nothing: true };
  if (meta.mainDepth !== 1) return { damage: 'the main tree has a wrong depth' };
  const main = leaf(file, meta.mainRoot);
  if (main === undefined) return { damage: 'the page of the main tree is damaged' };
  const tree = findNode(main, Buffer.from(`${treeName}\0`)) ?? findNode(main, Buffer.from(treeName));
  if (tree === undefined) return { nothing: true };
  if ((tree.flags & NODE_IS_TREE) === 0 || tree.data.length !== 48)
    return { damage: 'the head tree has no description' };
  const root = tree.data.readBigUInt64LE(40);
  if (root === NO_PAGE) return { nothing: true };
  const page = tree.data.readUInt16LE(6) === 1 ? leaf(file, root) : undefined;
  if (page === undefined) return { damage: 'the page of the head records is damaged' };
  const node = findNode(page, MANIFEST_KEY);
  const manifest = node === undefined || (node.flags & NODE_IS_BIG) !== 0 ? undefined : decodeManifest(node.data);
  return manifest === undefined ? { damage: 'the manifest is damaged' } : { manifest };
}

function leaf(file: PageFile, number: bigint): Buffer | undefined {
  const page = file.page(number);
  if (page === undefined || page.readBigUInt64LE(0) !== number || page.readUInt16LE(18) !== LEAF) return undefined;
  const lower = page.readUInt16LE(20);
  return lower + PAGE_HEADER_BYTES <= file.pageBytes && lower % 2 === 0 ? page : undefined;
}

function findNode(page: Buffer, key: Buffer): { flags: number; data: Buffer } | undefined {
  const count = page.readUInt16LE(20) / 2;
  for (let index = 0; index < count; index++) {
    const at = PAGE_HEADER_BYTES + page.readUInt16LE(PAGE_HEADER_BYTES + index * 2);
    if (at + 8 > page.length) continue;
    const flags = page.readUInt16LE(at + 4);
    const keyEnd = at + 8 + page.readUInt16LE(at + 6);
    const size = page.readUInt16LE(at) + page.readUInt16LE(at + 2) * 0x10000;
    const dataEnd = (flags & NODE_IS_BIG) !== 0 ? keyEnd : keyEnd + size;
    if (dataEnd > page.length || !page.subarray(at + 8, keyEnd).equals(key)) continue;
    return { flags, data: page.subarray(keyEnd, dataEnd) };
  }
  return undefined;
}
