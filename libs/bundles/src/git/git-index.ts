// Reads git's index, the list of tracked files, so that nothing needs the program git. The format is described in
// gitformat-index(5).

export interface IndexEntry {
  /** Relative to the repository's root. It ends with `/` if a sparse index lists a whole directory. */
  readonly path: string;
  readonly isSubmodule: boolean;
  /** True if a sparse checkout may have left the path out. */
  readonly skipsWorktree: boolean;
}

export interface GitIndex {
  readonly entries: readonly IndexEntry[];
  /** The file in the git directory that holds most entries of a split index. */
  readonly sharedIndex: string | undefined;
}

const HEADER_BYTES = 12;
/** An entry begins with ten 32-bit numbers, of which the seventh is the mode. */
const STAT_BYTES = 40;
const MODE_OFFSET = 24;
const SUBMODULE_MODE = 0o160000;
const HAS_EXTENDED_FLAGS = 0x4000;
const SKIPS_WORKTREE = 0x4000;

/** Parses an index of version 2, 3 or 4. Returns undefined for anything else, or if the index is damaged. */
export function parseIndex(bytes: Buffer, hashBytes: number): GitIndex | undefined {
  try {
    const version = bytes.readUInt32BE(4);
    if (bytes.toString('latin1', 0, 4) !== 'DIRC' || version < 2 || version > 4) return undefined;
    const reader = new IndexReader(bytes, version, hashBytes);
    const entries: IndexEntry[] = [];
    for (let count = bytes.readUInt32BE(8); count > 0; count -= 1) entries.push(reader.readEntry());
    return { entries, sharedIndex: reader.findSharedIndex() };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_OUT_OF_RANGE' || code === 'ERR_BUFFER_OUT_OF_BOUNDS') return undefined;
    throw error;
  }
}

/** Every read beyond the end of the bytes throws. */
class IndexReader {
  private offset = HEADER_BYTES;
  private previousPath: Buffer = Buffer.alloc(0);

  constructor(
    private readonly bytes: Buffer,
    private readonly version: number,
    private readonly hashBytes: number,
  ) {}

  readEntry(): IndexEntry {
    const start = this.offset;
    const isSubmodule = this.bytes.readUInt32BE(start + MODE_OFFSET) === SUBMODULE_MODE;
    this.offset += STAT_BYTES + this.hashBytes;
    const extendedFlags = (this.readFlags() & HAS_EXTENDED_FLAGS) === 0 ? 0 : this.readFlags();
    const path = this.version === 4 ? this.readCompressedPath() : this.readUntilZero();
    // Before version 4, each entry is padded to a multiple of eight bytes.
    if (this.version < 4) this.offset = start + Math.ceil((this.offset - start) / 8) * 8;
    return { path: path.toString(), isSubmodule, skipsWorktree: (extendedFlags & SKIPS_WORKTREE) !== 0 };
  }

  /** Searches the extensions, which follow the entries. Each has a name and a size. */
  findSharedIndex(): string | undefined {
    const { bytes, hashBytes } = this;
    for (let at = this.offset; at < bytes.length - hashBytes; at += 8 + bytes.readUInt32BE(at + 4)) {
      if (bytes.toString('latin1', at, at + 4) === 'link')
        return `sharedindex.${bytes.toString('hex', at + 8, at + 8 + hashBytes)}`;
    }
    return undefined;
  }

  private readFlags(): number {
    this.offset += 2;
    return this.bytes.readUInt16BE(this.offset - 2);
  }

  private readByte(): number {
    this.offset += 1;
    return this.bytes.readUInt8(this.offset - 1);
  }

  private readUntilZero(): Buffer {
    const start = this.offset;
    let byte = this.readByte();
    while (byte !== 0) byte = this.readByte();
    return this.bytes.subarray(start, this.offset - 1);
  }

  /** Version 4 stores how many bytes to drop from the end of the previous path, and then the bytes to append. */
  private readCompressedPath(): Buffer {
    let byte = this.readByte();
    let dropped = byte & 0x7f;
    while (byte >= 0x80) {
      byte = this.readByte();
      dropped = (dropped + 1) * 0x80 + (byte & 0x7f);
    }
    const kept = this.previousPath.subarray(0, Math.max(0, this.previousPath.length - dropped));
    this.previousPath = Buffer.concat([kept, this.readUntilZero()]);
    return this.previousPath;
  }
}
