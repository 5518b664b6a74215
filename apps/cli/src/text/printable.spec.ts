import { printable, printableFields, printableLine, withEscapedControls, withOwnCodes } from './printable.js';

describe('printable', () => {
  it.each([
    ['a command to the terminal', 'a\u001b[2Jb', 'a\ufffd[2Jb'],
    ['a title', '\u001b]0;rm -rf /\u0007', '\ufffd]0;rm -rf /\ufffd'],
    ['an 8-bit control', '\u009b2J', '\ufffd2J'],
    ['a backspace', 'no\b\bok', 'no\ufffd\ufffdok'],
    ['a carriage return', 'failed\rfine', 'failed fine'],
    ['a change of direction', '\u202egpj.exe\u2066', '\ufffdgpj.exe\ufffd'],
    ['a sequence that the removal of a colour would complete', '\u001b\u001b[0m[2J', '\ufffd[2J'],
  ])('%s is shown as text', (_what, text, shown) => {
    expect(printable(text)).toBe(shown);
  });

  it("a job's colours are removed, although the same codes of the CLI stay", () => {
    const red = '\u001b[31m';
    expect(printable(`${withOwnCodes(red)}failed ${red}boom\u001b[8m\u001b[38:5:1m`)).toBe(`${red}failed boom`);
  });

  it('other scripts, emoji and line feeds stay as they are', () => {
    const text = 'Zürich 日本語 שלום\u200f می\u200cخواهم 👩\u200d💻 ❤\ufe0f\n';
    expect(printable(text)).toBe(text);
    expect(withEscapedControls(text)).toBe(text);
  });

  it('a line break in a field or a key becomes a space, and bytes are left alone', () => {
    const bytes = Buffer.from('\n');
    expect(printableLine('a\r\n\tb')).toBe('a b');
    expect(printableFields({ 'a\nb': ['c\nd', 1, bytes] })).toEqual({ 'a b': ['c d', 1, bytes] });
  });
});

describe('withEscapedControls', () => {
  it('JSON loses its raw control characters, and keeps its value', () => {
    const value = ['\u009b\u007f\u202e', '\\\u009d', '\u001b'];
    const escaped = withEscapedControls(JSON.stringify(value));
    expect(escaped).toMatch(/^[ -~]+$/);
    expect(JSON.parse(escaped)).toEqual(value);
  });

  it('tabs and line ends stay, but a lone carriage return is escaped', () => {
    expect(withEscapedControls('a\tb\r\nc\rd\n')).toBe('a\tb\r\nc\\u000dd\n');
  });
});
