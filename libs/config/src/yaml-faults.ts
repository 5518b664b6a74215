import type { ErrorCode, YAMLError } from 'yaml';

/** A YAML syntax error: its position, and advice on how to fix it. */
export interface YamlFault {
  /** The zero-based character offset in the text. */
  readonly offset: number;
  readonly advice: string;
}

const QUOTES = 'put the text in quotes';

/**
 * Advice for users, by parser error code. It replaces the parser's messages, which are phrased in terms of the YAML
 * grammar.
 */
const ADVICE: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_ALIAS: `a text can't begin with * or &: ${QUOTES}`,
  BAD_DQ_ESCAPE: 'there is no such escape: double the backslash, or use single quotes',
  BAD_SCALAR_START: `a text can't begin with this character: ${QUOTES}`,
  BLOCK_AS_IMPLICIT_KEY: `a colon with a blank behind it stands within a text: ${QUOTES}`,
  MISSING_CHAR: 'a quote, a bracket or a comma is missing',
  MULTILINE_IMPLICIT_KEY: 'this is neither a key nor an item: write "key: value" or "- item"',
  NON_STRING_KEY: 'a key has to be a text',
  TAB_AS_INDENT: 'a tab begins the line: indent with blanks',
};

const BAD_INDENT = 'the line is indented otherwise than those that it belongs to, or a bracket is not closed';

/** Matches the start of a JavaScript comment. The `//` in a URL doesn't match, because it follows a colon. */
const COMMENT = /(?<=^|[\s,[{])\/[/*]/;

/** Matches a no-break space after a colon or dash, where YAML requires a plain space. */
const WRONG_BLANK = /(?<=[:-])[\u00a0\u2007\u202f]/;

export function faultOf(text: string, { code, message, pos: [offset] }: YAMLError): YamlFault {
  if (/^\s*```/.test(text)) return { offset: 0, advice: 'a line of ``` is from Markdown: leave it out' };
  const [line = ''] = text.slice(offset).split('\n', 1);
  if (WRONG_BLANK.test(line))
    return { offset, advice: 'a no-break space follows the colon or dash: write a plain blank' };
  if (/^\s*(?:[[{]|\/[/*])/.test(text)) {
    const comment = COMMENT.exec(text.slice(0, offset + 2));
    if (comment !== null) return { offset: comment.index, advice: 'JSON has no comments: leave them out' };
    if (code === 'UNEXPECTED_TOKEN' && /[[{]/.test(text.charAt(offset)))
      return { offset, advice: 'a second value begins here: put them all in one list, [ …, … ]' };
  }
  if (code === 'BAD_INDENT') return { offset, advice: BAD_INDENT };
  if (code === 'UNEXPECTED_TOKEN') return { offset, advice: `this does not belong here: ${QUOTES}, or leave it out` };
  if (code === 'TAG_RESOLVE_FAILED') return { offset, advice: `a text can't begin with !: ${QUOTES}` };
  return { offset, advice: ADVICE[code] ?? message };
}
