import type { ErrorCode, YAMLError } from 'yaml';

/** A YAML syntax error: its position, and advice on how to fix it. */
export interface YamlFault {
  /** The zero-based character offset in the text. */
  readonly offset: number;
  readonly advice: string;
}

const QUOTES = 'put the value in quotes';

/**
 * Advice for users, by parser error code. It replaces the parser's messages, which are phrased in terms of the YAML
 * grammar.
 */
const ADVICE: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_ALIAS: `an unquoted value can't start with * or &: ${QUOTES}`,
  BAD_DQ_ESCAPE: 'a backslash in double quotes starts an unknown escape sequence: double it, or use single quotes',
  BAD_INDENT: "this line's indentation doesn't match the lines around it, or a bracket is not closed",
  BAD_SCALAR_START: `an unquoted value can't start with this character: ${QUOTES}`,
  BLOCK_AS_IMPLICIT_KEY: `an unquoted value contains a colon followed by a space: ${QUOTES}, or check the next line's indentation`,
  MISSING_CHAR: 'a quote, a bracket or a comma is missing',
  MULTILINE_IMPLICIT_KEY: 'this line is neither a key nor a list item: write "key: value" or "- item"',
  NON_STRING_KEY: 'a key must be a string, not a list or a mapping',
  TAB_AS_INDENT: 'this line is indented with a tab: use spaces',
  TAG_RESOLVE_FAILED: `an unquoted value can't start with !: ${QUOTES}`,
  UNEXPECTED_TOKEN: `there is an unexpected character: ${QUOTES}, or remove the character`,
};

/** Matches the start of a JavaScript comment. The `//` in a URL doesn't match, because it follows a colon. */
const COMMENT = /(?<=^|[\s,[{])\/[/*]/;

/** Matches a no-break space after a colon or dash, where YAML requires a plain space. */
const NO_BREAK_SPACE = /(?<=[:-])[\u00a0\u2007\u202f]/;

const FENCE = /^([ \t]*)(```|~~~)/gm;

export function faultOf(text: string, { code, message, pos: [offset] }: YAMLError): YamlFault {
  const fence = fenceIn(text);
  if (fence !== undefined) return fence;
  const [line = ''] = text.slice(offset).split('\n', 1);
  if (NO_BREAK_SPACE.test(line)) {
    return { offset, advice: 'a no-break space follows the colon or dash: replace it with an ordinary space' };
  }
  if (/^\s*(?:[[{]|\/[/*])/.test(text)) {
    const comment = COMMENT.exec(text.slice(0, offset + 2));
    if (comment !== null) return { offset: comment.index, advice: "JSON doesn't allow comments: remove them" };
    if (code === 'UNEXPECTED_TOKEN' && /[[{]/.test(text.charAt(offset)))
      return { offset, advice: 'a second value starts here: put them all in one list, [ …, … ]' };
  }
  return { offset, advice: ADVICE[code] ?? message };
}

/** Finds a pasted Markdown code fence. One that is indented further than the document may be part of a script. */
function fenceIn(text: string): YamlFault | undefined {
  const documentIndent = /^([ \t]*)[^\s#]/m.exec(text)?.[1]?.length ?? 0;
  const fence = [...text.matchAll(FENCE)].find(([, indent = '']) => indent.length <= documentIndent);
  if (fence === undefined) return undefined;
  return {
    offset: fence.index,
    advice: `${fence[2]} is a Markdown code fence: keep only the lines inside the code block`,
  };
}
