// Recognizes placeholders in keys and secrets. A placeholder that passes here becomes the key itself, so more forms count
// than in other texts. A secret is often random and may contain `$`, so fewer forms count there than in a key.

/** The forms that are a placeholder wherever they stand. */
const DELIMITED_FORMS = [
  // `${NAME}`, `${NAME:-fallback}`, `${env:NAME}` and `${1}`
  /\$\{ ?(?:[A-Za-z_][\w.-]{0,200}(?:[:=?+#%/^,[(| ][^{}\n]{0,400})?|\d)\}/,
  // `$(cat key)` and Kubernetes' `$(NAME)`
  /\$\( ?(?:[\w./-]{2,200}(?: [^()\n]{0,400})?|<[^()\n]{2,400})\)/,
  // Windows' `%NAME%`, but not the escapes of a URL
  /(?<![A-Za-z\d%])%[A-Z_][A-Z\d_]{2,200}%(?![A-Za-z\d])/,
  // ERB's `<%= name %>`, and `#{name}` of Ruby and of Azure's token replacement
  /<%=? [^<\n]{1,400}?%>|#\{[A-Za-z_][\w.]{2,200}\}/,
  // What a manual leaves to its reader: `<your key>` or `__NAME__`
  /(?:(?<=^|[ _:=-])<[A-Za-z][A-Za-z _-]{2,80}>|^__[A-Z][A-Z\d_]{0,200}__)$/,
  // The mask of a secret, as copied from a job's output. The cluster knows the mask only as a whole value.
  /(?<=[^])\[synod:secret\]|\[synod:secret\](?=[^])/,
];

/** `{{ name }}`, `{{ .Values.name }}` and `${{ secrets.NAME }}`. */
const TEMPLATE = /\$?\{\{-? {0,8}[A-Za-z_.$"'(][^{}\n]{0,400}\}\}/;
/** JSON with a field such as `template`, whose receiver fills in `{{ name }}` itself. */
const CARRIES_TEMPLATE = /template\w{0,40}" ?:/i;
/** The templates that are filled in before a file is applied, and so are not meant for the job's receiver. */
const DEPLOYMENT_TEMPLATE = /\$\{\{[^{}\n]{1,400}\}\}|\{\{-? {0,8}(?:\.Values|secrets?|env|vault)\b[^{}\n]{0,400}\}\}/;

const KEY_FORMS = [
  TEMPLATE,
  ...DELIMITED_FORMS,
  // `$name`, but not the inner class in `Outer$Inner`
  /(?<![A-Za-z\d])\$[A-Za-z_]\w*|\$[A-Z][A-Z\d_]+(?!\w)/,
  // `%NAME%` inside a word, unless its end begins an escape of a URL
  /%[A-Z_]{3,200}%(?![\dA-F]{2})/,
  /\$[{(][^\n]{1,400}[)}]|`[^`\n]{1,400}`/,
];

const SECRET_FORMS = [
  ...DELIMITED_FORMS,
  // `$NAME` as a word of its own, also in a URL or in JSON
  /(?<=^|[\s"'=:/_-])\$[A-Z_][A-Z\d_]{1,200}(?=$|[\s"'@:/&,;])/,
  // `$TWO_WORDS` anywhere
  /\$[A-Z][A-Z\d]{1,80}(?:_[A-Z\d]{2,80}){1,10}(?![\w$])/,
  // `$name`, PowerShell's `$env:NAME` or a command in backquotes, as the whole secret or after a word such as `Bearer`
  /(?<=^|^\w{1,20} )(?:\$(?:[a-z][A-Za-z_]{0,200}|[A-Z]|env:\w{1,200})|`[a-z]{2,20} [^`\n]{1,400}`)(?=\n?$)/,
  // `$Name` or `$two_words2` as the whole secret
  /^\$[A-Za-z]{1,200}(?:_\w{1,200})?\n?$/,
  // A name between the delimiters of any template language, as the whole secret: `{NAME}`, `((name))` or `@NAME@`
  /^(?:[{<%@]|<<|\(\(|\[\[) ?[A-Za-z_.][\w.:/#-]{2,200} ?(?:[}>%@]|>>|\)\)|\]\])\n?$/,
];

/** A password hash in the format of `crypt`, such as bcrypt's. Its parts may look like variables. */
const PASSWORD_HASH = /^\$(?:\d[a-z]?|y|apr1|argon2i?d?)\$[\w$./+=,-]+$/;

/** The placeholders that consist of nothing but a variable's name, and so can't be a real secret. */
const ONLY_A_NAME = /^(?:\$\{[\w.]{2,}\}|\$?\{\{ *[\w.]+ *\}\}|\$\([A-Z_]+\)|%[A-Z_]+%|\$[A-Z]+(?:_[A-Z\d]+)+)$/;

/** Returns the first placeholder in a key that is no secret, such as a unique key. */
export function placeholderInKey(text: string): string | undefined {
  return firstMatch(KEY_FORMS, text);
}

/** Describes the first placeholder in a secret. The description never quotes what may be the real secret. */
export function placeholderInSecret(text: string): string | undefined {
  if (PASSWORD_HASH.test(text)) return undefined;
  const template = CARRIES_TEMPLATE.test(text) ? DEPLOYMENT_TEMPLATE : TEMPLATE;
  const placeholder = firstMatch([template, ...SECRET_FORMS], text);
  if (placeholder === undefined) return undefined;
  // The fallback in `${NAME:-fallback}` may be the secret itself.
  const withoutFallback = placeholder.replace(/^(\$\{\w+):?[-=?+].*/, '$1}');
  return ONLY_A_NAME.test(withoutFallback) ? withoutFallback : 'a placeholder';
}

function firstMatch(forms: readonly RegExp[], text: string): string | undefined {
  if (!/[$%{<`[]|^(?:__|[@(])/.test(text)) return undefined;
  return forms.map((form) => form.exec(text)?.[0]).find((found) => found !== undefined);
}
