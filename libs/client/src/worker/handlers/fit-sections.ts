/** One error of a stack trace. */
export interface Section {
  readonly headline: string;
  readonly frames: readonly string[];
}

const ELLIPSIS = '...';

/**
 * Joins the sections into a text of less than `maxBytes` in UTF-8. If they don't fit, the longest sections are
 * shortened, so that a huge message or a deep stack can't push out the causes that follow it.
 */
export function fitSections(sections: readonly Section[], maxBytes: number): string {
  const sized = sections.map((section) => ({ section, text: shortened(section, maxBytes) }));
  const shortestFirst = sized.toSorted((left, right) => left.text.length - right.text.length);
  let leftBytes = maxBytes;
  for (const [index, entry] of shortestFirst.entries()) {
    const shareBytes = Math.floor(leftBytes / (sized.length - index)) - 1;
    entry.text = shortened(entry.section, shareBytes);
    leftBytes -= Buffer.byteLength(entry.text) + 1;
  }
  return sized.map(({ text }) => text).join('\n');
}

/** Keeps the start of the headline and the first frames. The frames get at least half of the room, if they need it. */
function shortened({ headline, frames }: Section, maxBytes: number): string {
  const framesBytes = frames.reduce((sum, frame) => sum + Buffer.byteLength(frame) + 1, 0);
  const lines = [truncated(headline, Math.max(maxBytes - framesBytes, Math.floor(maxBytes / 2)))];
  let leftBytes = maxBytes - Buffer.byteLength(lines.join(''));
  for (const frame of frames) {
    leftBytes -= Buffer.byteLength(frame) + 1;
    if (leftBytes < 0) break;
    lines.push(frame);
  }
  return lines.join('\n');
}

function truncated(text: string, maxBytes: number): string {
  if (text.length <= maxBytes && Buffer.byteLength(text) <= maxBytes) return text;
  // `encodeInto` stops before a character that doesn't fit.
  const { read } = new TextEncoder().encodeInto(text.slice(0, maxBytes), new Uint8Array(maxBytes - ELLIPSIS.length));
  return text.slice(0, read) + ELLIPSIS;
}
