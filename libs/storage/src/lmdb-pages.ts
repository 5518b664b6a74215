/**
 * Reads the pages of an LMDB data file without LMDB, so that damage can be found before LMDB opens the file. It expects
 * the little-endian page layout of package lmdb 3.5 (data version 2).
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync } from 'node:fs';

export const MAGIC = 0xbeefc0de;
export const PAGE_SIZES = [4096, 8192, 16384, 32768, 65536];
export const PAGE_HEADER_BYTES = 24;
export const NODE_HEADER_BYTES = 8;
/** How many bytes of a meta page are in use: the page header and the meta record. */
export const META_BYTES = 168;
export const TREE_DESCRIPTION_BYTES = 48;
export const NO_PAGE = 0xffff_ffff_ffff_ffffn;

/** The flags of a page. */
export const BRANCH = 0x01;
export const LEAF = 0x02;
const META = 0x08;

/** The flags of a node in a leaf page. The value of a big node is stored in overflow pages. */
export const NODE_IS_BIG = 0x01;
export const NODE_IS_TREE = 0x02;

/** The flag of an encrypted file. We never set it, and the package lmdb crashes on a file that has it. */
const ENCRYPTED = 0x2000;

/** The largest plausible size of an LMDB file. A meta page that claims a larger size is treated as damaged. */
export const MAX_FILE_BYTES = 2 ** 44;

export interface TreeDescription {
  readonly flags: number;
  readonly depth: number;
  readonly root: bigint;
}

export interface Meta {
  readonly transactionId: bigint;
  /** The tree that lists the free pages. */
  readonly free: TreeDescription;
  /** The tree that describes the named trees. */
  readonly main: TreeDescription;
  readonly lastPage: bigint;
}

export class PageFile {
  constructor(
    private readonly descriptor: number,
    readonly pageBytes: number,
  ) {}

  /** Returns undefined if the file's first page doesn't state a valid page size. */
  static of(descriptor: number): PageFile | undefined {
    const head = Buffer.alloc(META_BYTES);
    if (readSync(descriptor, head, 0, head.length, 0) < head.length) return undefined;
    const pageBytes = head.readUInt32LE(48);
    return PAGE_SIZES.includes(pageBytes) ? new PageFile(descriptor, pageBytes) : undefined;
  }

  /** Reads a page into `bytes`. Returns undefined if the file ends before the page does. */
  page(number: bigint, bytes: Buffer = Buffer.alloc(this.pageBytes)): Buffer | undefined {
    const at = number * BigInt(this.pageBytes);
    if (at > BigInt(Number.MAX_SAFE_INTEGER)) return undefined;
    return readSync(this.descriptor, bytes, 0, this.pageBytes, Number(at)) === this.pageBytes ? bytes : undefined;
  }

  /** Returns the two meta pages, which describe the last two commits. A damaged one is undefined. */
  metas(): readonly [Meta | undefined, Meta | undefined] {
    return [this.meta(0n), this.meta(1n)];
  }

  private meta(number: bigint): Meta | undefined {
    const page = this.page(number);
    if (page === undefined || page.readUInt32LE(24) !== MAGIC || page.readUInt32LE(28) % 0x10000 !== 2)
      return undefined;
    if ((page.readUInt16LE(18) & META) === 0 || page.readUInt32LE(48) !== this.pageBytes) return undefined;
    if ((page.readUInt16LE(52) & ENCRYPTED) !== 0) return undefined;
    return {
      free: treeDescriptionAt(page, 48),
      main: treeDescriptionAt(page, 96),
      lastPage: page.readBigUInt64LE(144),
      transactionId: page.readBigUInt64LE(152),
    };
  }
}

export function treeDescriptionAt(bytes: Buffer, at: number): TreeDescription {
  return { flags: bytes.readUInt16LE(at + 4), depth: bytes.readUInt16LE(at + 6), root: bytes.readBigUInt64LE(at + 40) };
}

/** True if both meta pages are intact or the file is empty, so that LMDB won't crash on them. */
export function hasMetaPages(file: string): boolean {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size === 0) return true;
    const metas = PageFile.of(descriptor)?.metas();
    return metas !== undefined && !metas.includes(undefined);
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
    const pages = PageFile.of(descriptor);
    if (pages === undefined) return;
    const needed = Math.max(...pages.metas().map((meta) => (Number(meta?.lastPage ?? 0n) + 1) * pages.pageBytes));
    if (needed > fstatSync(descriptor).size && needed <= MAX_FILE_BYTES) ftruncateSync(descriptor, needed);
  } finally {
    closeSync(descriptor);
  }
}
