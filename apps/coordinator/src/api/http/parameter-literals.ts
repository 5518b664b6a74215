// The value of a parameter is text, but people write `{"params": {"count": 3, "dryRun": true}}`. Parsing such a number
// would round it or change its form, so it is put in quotes before the body is parsed.

const MENTIONS_PARAMETERS = /"param(?:s|Values)"/;
/** Matches a string with the colon that makes it a key, a number, a boolean or a bracket. */
const TOKEN = /("(?:[^"\\]+|\\.)*")(\s*:)?|-?\d[\d.eE+-]*|true|false|[{}[\]]/g;
/** The path of a value in a request, such as `params/count` or `spec/params/[]/default`. `[]` is an item of a list. */
const VALUE_PATH =
  /^(?:spec\/|(?:jobs|specs)\/\[\]\/)?(?:param(?:s|Values)\/[\w-]+|params\/\[\]\/(?:default|enum\/\[\]))$/;
/** The most keys and lists in a path that {@link VALUE_PATH} matches. */
const MAX_DEPTH = 6;

/** Puts quotes around the numbers and booleans that valid JSON text gives as values of parameters. */
export function quoteParameterValues(text: string): string {
  if (!MENTIONS_PARAMETERS.test(text)) return text;
  const path: string[] = [];
  const parts: string[] = [];
  let copied = 0;
  // `replaceAll` would hold all matches at once, and a body can have millions.
  for (const { 0: token, 1: string, 2: colon, index } of text.matchAll(TOKEN)) {
    if (token === '{') path.push('');
    else if (token === '[') path.push('[]');
    else if (token === '}' || token === ']') path.pop();
    else if (string !== undefined) {
      if (colon !== undefined) path[path.length - 1] = string.slice(1, -1);
    } else if (path.length <= MAX_DEPTH && VALUE_PATH.test(path.join('/'))) {
      parts.push(text.slice(copied, index), token);
      copied = index + token.length;
    }
  }
  parts.push(text.slice(copied));
  return parts.join('"');
}
