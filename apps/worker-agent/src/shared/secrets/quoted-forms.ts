/**
 * Returns the text as shells, JSON and URLs quote it. The forms lack the enclosing quotes, because a secret is often
 * only a part of the quoted word, as in `--password=SECRET`.
 */
export function quotedForms(text: string): Buffer[] {
  const forms = [singleQuoted, backslashed, ansiQuoted, jsonQuoted, percentEncoded].flatMap((quote) => quote(text));
  return [...forms.map((form) => Buffer.from(form)), ...tracedPatterns(text)];
}

function singleQuoted(text: string): string[] {
  return [
    // `set -x` and `${NAME@Q}` in bash.
    escapeApostrophes(text),
    // `set -x` in bash, when an unquoted variable was split into words.
    text.split(' ').map(tracedWord).join(' ').replace(/^'|'$/g, ''),
    // `set` and `export -p` in dash, and `set -x` in BusyBox.
    text.replaceAll(/'+/g, `'"$&"'`).replace(/^'|'$/g, ''),
    // Python's `shlex.quote`.
    text.replaceAll("'", `'"'"'`),
  ];
}

function escapeApostrophes(text: string): string {
  return text.replaceAll("'", String.raw`'\''`);
}

function tracedWord(word: string): string {
  return /['"\\|&;()<>!{}*[?\]^$`]|^#|(^|[=:])~/.test(word) ? `'${escapeApostrophes(word)}'` : word;
}

function backslashed(text: string): string[] {
  const printed = text.replaceAll(/[ !"$&'()*,;<>?[\\\]^`{|}]/g, String.raw`\$&`);
  return [
    // `printf %q`. Whether it escapes a tilde after `=` or `:` depends on the version of bash.
    printed,
    printed.replaceAll(/(?<=[=:])~/g, String.raw`\~`),
    // `declare -p` and `export -p` in bash.
    text.replaceAll(/["$\\`]/g, String.raw`\$&`),
  ];
}

/** How `set -x` in bash prints a quoted variable on the right side of a comparison in `[[ … ]]`. */
function tracedPatterns(text: string): Buffer[] {
  return [
    // After `==` and `!=`, a backslash precedes each character. Outside a UTF-8 locale, it precedes each byte.
    Buffer.from(escapeAll(text)),
    Buffer.from(escapeAll(Buffer.from(text).toString('latin1')), 'latin1'),
    // After `=~`, a backslash precedes only the characters that are special in a regular expression.
    Buffer.from(text.replaceAll(/[$()*+.?[\\^{|]/g, String.raw`\$&`)),
  ];
}

function escapeAll(text: string): string {
  return text.replaceAll(/./gsu, String.raw`\$&`);
}

const ANSI_ESCAPES: Readonly<Record<string, string>> = {
  '\u0007': 'a',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\v': 'v',
  '\f': 'f',
  '\r': 'r',
  '\u001B': 'E',
  "'": "'",
  '\\': '\\',
};

/** The `$'…'` form, which bash uses for unprintable characters. Outside a UTF-8 locale, that is all but ASCII. */
function ansiQuoted(text: string): string[] {
  return [text.replaceAll(/['\\\p{Cc}]/gu, ansiEscape), text.replaceAll(/['\\]|[^ -~]/gu, ansiEscape)];
}

function ansiEscape(character: string): string {
  const letter = ANSI_ESCAPES[character];
  if (letter !== undefined) return `\\${letter}`;
  return Array.from(Buffer.from(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}

function jsonQuoted(text: string): string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const ascii = json.replaceAll(/[^ -~]/g, unicodeEscape);
  // Python escapes all but ASCII, PHP also the slash, and Go the characters that are special in HTML.
  return [json, ascii, ascii.replaceAll('/', String.raw`\/`), json.replaceAll(/[<>&]/g, unicodeEscape)];
}

function unicodeEscape(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** How a password appears in a connection URL or a query. */
function percentEncoded(text: string): string[] {
  const loose = encodeURIComponent(text);
  const strict = loose.replaceAll(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
  // Python's `quote` keeps slashes by default, and its `quote_plus` writes a space as a plus.
  return [loose, strict, strict.replaceAll('%2F', '/'), strict.replaceAll('%20', '+')];
}
