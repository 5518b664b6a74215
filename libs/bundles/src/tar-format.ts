import { Header } from 'tar/header';
import { Pax } from 'tar/pax';

import { ChunkReader } from './chunk-reader.js';
import { malformed, pathRefused } from './errors.js';
import { GunzipReader } from './gunzip-reader.js';
import type { BundleLimits } from './limits.js';
import type { ManifestEntry } from './manifest.js';
import { normalizePath } from './paths.js';

const BLOCK_BYTES = 512;
/** Extended headers hold long names, and attributes that bundles ignore. */
const MAX_EXTENDED_HEADER_BYTES = 64 * 1024;
/** Room for an entry's header, its extended header and its padding. */
const OVERHEAD_BYTES_PER_ENTRY = 8 * BLOCK_BYTES;
/** Room for the zeros with which tar programs fill their last record. */
const TRAILER_BYTES = 1024 * 1024;

export const END_OF_ARCHIVE = Buffer.alloc(2 * BLOCK_BYTES);

type EntryHeader =
  | Exclude<ManifestEntry, { kind: 'file' }>
  | { readonly kind: 'file'; readonly path: string; readonly executable: boolean };

export type ArchiveEntry =
  | Exclude<ManifestEntry, { kind: 'file' }>
  | {
      readonly kind: 'file';
      readonly path: string;
      readonly executable: boolean;
      readonly sizeBytes: number;
      /** Must be read to its end before the next entry is requested. */
      readonly content: AsyncIterable<Buffer>;
    };

/** As in git, the owner's bit decides. */
export function isExecutable(mode: number): boolean {
  return (mode & 0o100) !== 0;
}

export function modeOf(entry: EntryHeader): number {
  return entry.kind === 'file' && !entry.executable ? 0o644 : 0o755;
}

/** How many zeros follow a file of this size. */
export function paddingBytes(sizeBytes: number): number {
  return (BLOCK_BYTES - (sizeBytes % BLOCK_BYTES)) % BLOCK_BYTES;
}

const TAR_TYPES = { file: 'File', directory: 'Directory', link: 'SymbolicLink' } as const;

/** The blocks that precede an entry's content. They have no time and no owner. */
export function encodeHeader(entry: EntryHeader, sizeBytes: number): Buffer[] {
  const names = entry.kind === 'link' ? { path: entry.path, linkpath: entry.target } : { path: entry.path };
  const block = Buffer.alloc(BLOCK_BYTES);
  const needsExtendedHeader = new Header({
    ...names,
    type: TAR_TYPES[entry.kind],
    mode: modeOf(entry),
    size: sizeBytes,
    uid: 0,
    gid: 0,
    mtime: new Date(0),
  }).encode(block);
  return needsExtendedHeader ? [new Pax(names).encode(), block] : [block];
}

/** All blocks of one entry. */
export function encodeEntry(entry: ManifestEntry, content: Buffer = Buffer.alloc(0)): Buffer[] {
  return [...encodeHeader(entry, content.length), content, Buffer.alloc(paddingBytes(content.length))];
}

/** What extended headers say about the entry that follows them. */
interface Overrides {
  path?: string | undefined;
  linkpath?: string | undefined;
  size?: number | undefined;
}

/** Yields the entries of a gzipped tar in the ustar, pax or GNU format, with normalized paths. */
export async function* readEntries(archive: Uint8Array, limits: BundleLimits): AsyncGenerator<ArchiveEntry> {
  const maxTarBytes = limits.maxUnpackedBytes + limits.maxFiles * OVERHEAD_BYTES_PER_ENTRY + TRAILER_BYTES;
  const gunzip = new GunzipReader(archive, maxTarBytes);
  try {
    yield* readTarEntries(new ChunkReader(() => gunzip.nextChunk()), normalizePath);
  } finally {
    gunzip.close();
  }
}

/** Yields the entries of an uncompressed tar. `normalize` throws for a path that the archive may not hold. */
export async function* readTarEntries(
  reader: ChunkReader,
  normalize: (path: string) => string,
): AsyncGenerator<ArchiveEntry> {
  let overrides: Overrides = {};
  for (let header = await readHeader(reader); !header.nullBlock; header = await readHeader(reader)) {
    switch (header.type) {
      case 'ExtendedHeader': {
        const pax = Pax.parse(await readExtendedHeader(reader, header));
        overrides = { path: pax.path, linkpath: pax.linkpath, size: pax.size };
        break;
      }
      case 'NextFileHasLongPath':
        overrides.path = await readExtendedHeader(reader, header);
        break;
      case 'NextFileHasLongLinkpath':
        overrides.linkpath = await readExtendedHeader(reader, header);
        break;
      case 'GlobalExtendedHeader':
        // `git archive` puts the commit's id here.
        await readExtendedHeader(reader, header);
        break;
      default: {
        const entry = toEntry(normalize(overrides.path ?? header.path ?? ''), header, overrides, reader);
        overrides = {};
        yield entry;
        if (entry.kind === 'file') await reader.read(paddingBytes(entry.sizeBytes));
      }
    }
  }
  await reader.readPadding();
}

async function readHeader(reader: ChunkReader): Promise<Header> {
  const block = await reader.read(BLOCK_BYTES);
  let header: Header;
  try {
    header = new Header(block);
  } catch (error) {
    throw malformed('a header is invalid', error);
  }
  if (!header.nullBlock && !header.cksumValid) throw malformed('a header has a wrong checksum');
  return header;
}

async function readExtendedHeader(reader: ChunkReader, header: Header): Promise<string> {
  const sizeBytes = header.size ?? 0;
  if (sizeBytes > MAX_EXTENDED_HEADER_BYTES) throw malformed('an extended header is too large');
  const blocks = await reader.read(sizeBytes + paddingBytes(sizeBytes));
  const text = blocks.toString('utf8', 0, sizeBytes);
  // GNU tar ends a long name with a zero byte. In a pax header, zero bytes can be part of an attribute's value.
  return header.type === 'ExtendedHeader' ? text : (text.split('\0', 1)[0] ?? '');
}

function toEntry(path: string, header: Header, overrides: Overrides, reader: ChunkReader): ArchiveEntry {
  switch (header.type) {
    case 'File':
    case 'OldFile': {
      const sizeBytes = overrides.size ?? header.size;
      if (sizeBytes === undefined) throw malformed('a file has no valid size');
      const executable = isExecutable(header.mode ?? 0);
      return { kind: 'file', path, executable, sizeBytes, content: reader.stream(sizeBytes) };
    }
    case 'Directory':
      return { kind: 'directory', path };
    case 'SymbolicLink':
      return { kind: 'link', path, target: overrides.linkpath ?? header.linkpath ?? '' };
    case 'Link':
      throw pathRefused(path, 'is a hard link. Store it as a file, with "tar --hard-dereference".');
    default:
      throw pathRefused(path, 'is not a file, a directory or a symbolic link. Leave it out.');
  }
}

/** Reads an entry's content to its end, as an archive requires, and returns its beginning as Latin-1. */
export async function readHead(content: AsyncIterable<Buffer>, sizeBytes: number): Promise<string> {
  let head = '';
  for await (const chunk of content) head += chunk.toString('latin1', 0, sizeBytes - head.length);
  return head;
}
