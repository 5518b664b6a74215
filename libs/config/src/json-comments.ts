const STARTS_AS_JSON = /^\s*(?:[[{]|\/[/*])/;
const STRING_OR_COMMENT = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\n]*'|\/\/.*|\/\*[^]*?(?:\*\/|$)/g;
const UNQUOTED_KEY = /([{,]\s*)[\w$]+(?=\s*:)/g;
const TRAILING_COMMA = /,(?=\s*[\]}])/g;

export function startsAsJson(text: string): boolean {
  return STARTS_AS_JSON.test(text);
}

/**
 * If the text is JSON with JavaScript's comments, returns it with spaces in their place. Such JSON may also have trailing
 * commas, single quotes and unquoted keys. Any other text is returned as it is, such as the YAML `[bazel, build, //app]`.
 */
export function withoutJsonComments(text: string): string {
  if (!startsAsJson(text) || !/\/[/*]/.test(text)) return text;
  const blanked = text.replaceAll(STRING_OR_COMMENT, (token) =>
    token.startsWith('/') ? token.replaceAll(/./g, ' ') : token,
  );
  return blanked !== text && hasShapeOfJson(blanked) ? blanked : text;
}

function hasShapeOfJson(text: string): boolean {
  const strict = text
    .replaceAll(STRING_OR_COMMENT, '""')
    .replaceAll(UNQUOTED_KEY, '$1""')
    .replaceAll(TRAILING_COMMA, '');
  try {
    JSON.parse(strict);
    return true;
  } catch {
    return false;
  }
}
