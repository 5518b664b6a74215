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
 * The check expects the main tree and the manifest's tree to be a single page each. That holds because they have only
 * four and three records, and LMDB moves large values, such as the identity record, to overflow pages. The peers record
 * can be large too, and is kept in another tree.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeManifest, MANIFEST_KEY } from './head-records.js';
import type { Manifest } from './head-records.js';
import {
  LEAF,
  MAGIC,
  META_BYTES,
  NO_PAGE,
  NODE_HEADER_BYTES,
  NODE_IS_BIG,
  NODE_IS_TREE,
  PAGE_HEADER_BYTES,
  PAGE_SIZES,
  PageFile,
  TREE_DESCRIPTION_BYTES,
  treeDescriptionAt,
} from '@synod/storage/internals';
import type { Meta } from '@synod/storage/internals';

export type SnapshotCheck =
  | { readonly kind: 'unformatted' }
  | { readonly kind: 'intact' }
  | { readonly kind: 'damaged'; readonly detail: string }
  | { readonly kind: 'foreign'; readonly detail: string };

type Found = { readonly manifest: Manifest } | { readonly nothing: true } | { readonly damage: string };

/**
 * Checks that the last two commits of the LMDB data file `file` are consistent. `treeName` is the tree that holds the
 * manifest. Damage is reported in the result; only I/O errors throw.
 */
export function checkSnapshots(file: string, treeName: string): SnapshotCheck {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size === 0) return { kind: 'unformatted' };
    const head = Buffer.alloc(META_BYTES);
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

function damaged(detail: string): SnapshotCheck {
  return { kind: 'damaged', detail };
}

function compare(file: PageFile, treeName: string): SnapshotCheck {
  const metas = file.metas();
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
  return { kind: 'intact' };
}

function findManifest(file: PageFile, meta: Meta, treeName: string): Found {
  if (meta.main.root === NO_PAGE) return { nothing: true };
  if (meta.main.depth !== 1) return { damage: 'the main tree has a wrong depth' };
  const main = leaf(file, meta.main.root);
  if (main === undefined) return { damage: 'the page of the main tree is damaged' };
  const tree = findNode(main, Buffer.from(`${treeName}\0`)) ?? findNode(main, Buffer.from(treeName));
  if (tree === undefined) return { nothing: true };
  if ((tree.flags & NODE_IS_TREE) === 0 || tree.data.length !== TREE_DESCRIPTION_BYTES)
    return { damage: 'the head tree has no description' };
  const { root, depth } = treeDescriptionAt(tree.data, 0);
  if (root === NO_PAGE) return { nothing: true };
  const page = depth === 1 ? leaf(file, root) : undefined;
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
    if (at + NODE_HEADER_BYTES > page.length) continue;
    const flags = page.readUInt16LE(at + 4);
    const keyEnd = at + NODE_HEADER_BYTES + page.readUInt16LE(at + 6);
    const size = page.readUInt16LE(at) + page.readUInt16LE(at + 2) * 0x10000;
    const dataEnd = (flags & NODE_IS_BIG) !== 0 ? keyEnd : keyEnd + size;
    if (dataEnd > page.length || !page.subarray(at + NODE_HEADER_BYTES, keyEnd).equals(key)) continue;
    return { flags, data: page.subarray(keyEnd, dataEnd) };
  }
  return undefined;
}
