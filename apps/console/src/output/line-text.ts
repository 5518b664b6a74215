/* eslint-disable no-control-regex -- control characters are the subject */
const ESCAPES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|\([A-Z0-9])/g;
/** With those that turn the direction of text, by which a line could read as another. */
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f\u202a-\u202e\u2066-\u2069]/g;

/** Without a terminal's escapes; of a progress bar that overwrites itself, the last state. */
export function readable(text: string): string {
  const last = text
    .replace(ESCAPES, '')
    .split('\r')
    .findLast((part) => part !== '');
  return (last ?? '').replace(CONTROLS, '\ufffd');
}

/** The text in parts, of which every second one is a match, in upper or lower case. */
export function splitAt(text: string, search: string): string[] {
  return search === '' ? [text] : text.split(new RegExp(`(${search.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')})`, 'i'));
}
