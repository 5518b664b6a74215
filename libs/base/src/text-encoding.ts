/**
 * Returns the encoding of a text file, as `TextDecoder` names it. A file is UTF-8 unless it starts with the byte-order
 * mark of UTF-16, which `>` in Windows PowerShell writes.
 */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return 'utf-8';
}
