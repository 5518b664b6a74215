/* eslint-disable no-control-regex -- control characters are the subject */
const ESCAPES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|\([A-Z0-9])/g;
/** Control characters, including the bidirectional overrides that could make a line appear to say something else. */
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f\u202a-\u202e\u2066-\u2069]/g;

/**
 * Removes terminal escape sequences from a line. For a progress bar that overwrites itself, keeps only the last state.
 */
export function readable(text: string): string {
  const last = text
    .replace(ESCAPES, '')
    .split('\r')
    .findLast((part) => part !== '');
  return (last ?? '').replace(CONTROLS, '\ufffd');
}

/** Splits the text at case-insensitive matches of `search`. The elements at odd indexes are the matches. */
export function splitAt(text: string, search: string): string[] {
  return search === '' ? [text] : text.split(new RegExp(`(${search.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')})`, 'i'));
}
