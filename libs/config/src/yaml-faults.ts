import type { ErrorCode, YAMLError } from 'yaml';
import { startsAsJson, withoutJsonComments } from './json-comments.js';

/** A YAML syntax error: its position, and advice on how to fix it. */
export interface YamlFault {
  /** The zero-based character offset in the text. */
  readonly offset: number;
  readonly advice: string;
}

const QUOTES = 'put the value in quotes';
export const ALIAS = `an unquoted value can't start with * or &: ${QUOTES}`;
const NOT_AN_ENTRY = 'this line is neither a key nor a list item: write "key: value" or "- item"';
export const UNKNOWN_TAG = `an unquoted value can't start with !: ${QUOTES}`;
export const JSON_COMMENT = "JSON doesn't allow comments: remove them";
export const TOO_DEEP = 'lists and mappings are nested too deeply: use fewer levels';

/**
 * Advice for users, by parser error code. It replaces the parser's messages, which are phrased in terms of the YAML
 * grammar.
 */
const ADVICE: Readonly<Partial<Record<ErrorCode, string>>> = {
  ALIAS_PROPS: ALIAS,
  BAD_ALIAS: ALIAS,
  BAD_DQ_ESCAPE: 'a backslash in double quotes starts an unknown escape sequence: double it, or use single quotes',
  BAD_INDENT: "this line's indentation doesn't match the lines around it, or a bracket is not closed",
  BAD_SCALAR_START: `an unquoted value can't start with this character: ${QUOTES}`,
  BLOCK_AS_IMPLICIT_KEY: `an unquoted value contains a colon followed by a space: ${QUOTES}, or check the next line's indentation`,
  BLOCK_IN_FLOW: `a "- item" or a second colon can't be inside [ ] or { }: remove the brackets, or ${QUOTES}`,
  KEY_OVER_1024_CHARS: `the text before the colon is too long for a key: ${QUOTES}`,
  MISSING_CHAR: 'a quote, a bracket or a comma is missing',
  MULTILINE_IMPLICIT_KEY: NOT_AN_ENTRY,
  MULTIPLE_ANCHORS: ALIAS,
  MULTIPLE_TAGS: UNKNOWN_TAG,
  NON_STRING_KEY: `a key can't be a list or a mapping: if this is a template's {{ … }}, fill it in or ${QUOTES}`,
  RESOURCE_EXHAUSTION: TOO_DEEP,
  TAB_AS_INDENT: 'this line is indented with a tab: use spaces',
  TAG_RESOLVE_FAILED: UNKNOWN_TAG,
  UNEXPECTED_TOKEN: `there is an unexpected character: ${QUOTES}, remove the character, or check the indentation`,
};

/** The parser reports several unrelated mistakes as MISSING_CHAR. Only the start of its message tells them apart. */
const ADVICE_BY_MESSAGE: readonly (readonly [start: string, advice: string])[] = [
  ['Implicit map keys need', NOT_AN_ENTRY],
  [
    'Sequence item without',
    `this line isn't lined up with the list above it: indent it to match, or start it with "- "`,
  ],
  ['Comments must be separated', 'a comment needs a space before its #'],
  ['Block scalars with more-indented', 'an empty line above is indented further than this line: remove its spaces'],
];

const JSON_STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"?/g;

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
  const comment = jsonCommentIn(text.slice(0, offset + 2));
  if (comment !== undefined) return comment;
  if (startsAsJson(text) && code === 'UNEXPECTED_TOKEN' && /[[{]/.test(text.charAt(offset))) {
    return { offset, advice: 'a second value starts here: put them all in one list, [ …, … ]' };
  }
  // The parser reports an unclosed quote where the string ends, which may be the end of the file.
  const quote = /^Missing closing (["'])/.exec(message)?.[1];
  if (quote !== undefined) {
    return {
      offset: text.lastIndexOf(quote, offset - 1),
      advice: `a ${quote} quote is not closed: close it, or indent the lines that continue the value`,
    };
  }
  const advice = ADVICE_BY_MESSAGE.find(([start]) => message.startsWith(start))?.[1];
  return { offset, advice: advice ?? ADVICE[code] ?? message };
}

/** Finds a JavaScript comment outside the strings of a JSON text. */
export function jsonCommentIn(text: string): YamlFault | undefined {
  if (!startsAsJson(text)) return undefined;
  const offset = text.replaceAll(JSON_STRING, (string) => ' '.repeat(string.length)).search(COMMENT);
  return offset === -1 ? undefined : { offset, advice: JSON_COMMENT };
}

/** Like {@link jsonCommentIn}, for a text that may be YAML. It finds a comment only if the rest of the text is JSON. */
export function commentOfWholeJson(text: string): YamlFault | undefined {
  const blanked = withoutJsonComments(text);
  if (blanked === text) return undefined;
  let offset = 0;
  while (text[offset] === blanked[offset]) offset += 1;
  return { offset, advice: JSON_COMMENT };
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
