/**
 * The sectors of a segment. A disk writes a sector whole or not at all, but the sectors of one write land in any order.
 * Each written sector starts with a stamp, so it never looks like preallocated space, even if its content is all zeros.
 */

export const SECTOR_BYTES = 512;
/** The size of a physical sector on most disks. Commits consist of whole blocks, so two commits never share one. */
export const BLOCK_BYTES = 4096;
const STAMP_BYTES = 4;
/** The bytes of a sector that follow its stamp. A "content offset" counts only these bytes. */
export const CONTENT_BYTES = SECTOR_BYTES - STAMP_BYTES;

/** The stamp of a sector in which a copy of the commit's summary starts: "summ" in ASCII. */
export const SUMMARY_STAMP = 0x73756d6d;
/** The stamp of a commit's last sector: "last". */
export const LAST_STAMP = 0x6c617374;
/** The stamp of every other sector: "body". */
export const BODY_STAMP = 0x626f6479;

/**
 * A sector with at most this many set bits counts as blank. Every stamp has 15 or more, so a few flipped bits can't make
 * a written sector look blank, or a blank one look written.
 */
const MAX_STRAY_BITS = 4;
const ZERO_SECTOR = Buffer.alloc(SECTOR_BYTES);

/** Whether the sector at `offset` is still as it was preallocated. */
export function isBlank(bytes: Buffer, offset: number): boolean {
  const sector = bytes.subarray(offset, offset + SECTOR_BYTES);
  if (sector.equals(ZERO_SECTOR)) return true;
  let setBits = 0;
  for (const byte of sector) {
    for (let rest = byte; rest !== 0; rest >>= 1) setBits += rest & 1;
    if (setBits > MAX_STRAY_BITS) return false;
  }
  return true;
}

/** Whether the sector at `offset` starts with an intact stamp. */
export function isStamped(bytes: Buffer, offset: number): boolean {
  const stamp = bytes.readUInt32BE(offset);
  return stamp === BODY_STAMP || stamp === SUMMARY_STAMP || stamp === LAST_STAMP;
}

/** Returns the offsets of the sectors from `start` up to `end`. */
export function sectorOffsets(start: number, end: number): number[] {
  return Array.from({ length: (end - start) / SECTOR_BYTES }, (_, index) => start + index * SECTOR_BYTES);
}

/** Spreads the content at the start of `bytes` over all its sectors, in place, and gives each sector the body stamp. */
export function spreadContent(bytes: Buffer): void {
  for (let sector = bytes.length / SECTOR_BYTES - 1; sector >= 0; sector--) {
    bytes.copyWithin(sector * SECTOR_BYTES + STAMP_BYTES, sector * CONTENT_BYTES, (sector + 1) * CONTENT_BYTES);
    bytes.writeUInt32BE(BODY_STAMP, sector * SECTOR_BYTES);
  }
}

/** Returns a copy of the content of whole sectors, without their stamps. */
export function contentOf(sectors: Buffer): Buffer {
  const content = Buffer.from(sectors);
  const count = sectors.length / SECTOR_BYTES;
  for (let sector = 0; sector < count; sector++) {
    content.copyWithin(sector * CONTENT_BYTES, sector * SECTOR_BYTES + STAMP_BYTES, (sector + 1) * SECTOR_BYTES);
  }
  return content.subarray(0, count * CONTENT_BYTES);
}

/** Returns the content offset at which the sector at `offset` starts. */
export function contentOffsetOf(offset: number): number {
  return (offset / SECTOR_BYTES) * CONTENT_BYTES;
}

/** Returns the size of the sectors that `contentBytes` of content need. */
export function sectorBytesFor(contentBytes: number): number {
  return Math.ceil(contentBytes / CONTENT_BYTES) * SECTOR_BYTES;
}
