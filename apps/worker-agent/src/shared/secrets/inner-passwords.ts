// A program that parses a connection URL or a line of settings prints its parts, and not the whole secret.
import { unescape } from 'node:querystring';

/** A shorter password is masked only together with its user, because it occurs in ordinary output. */
const MIN_LONE_PASSWORD_CHARACTERS = 6;

// The repetitions are bounded, so that searching a large secret takes linear time.

/** A login follows a URL's scheme. Some drivers take it without one, as in `user:password@tcp(host)/database`. */
const LOGIN_START = String.raw`(?::\/\/|^(?![^\s/]{0,256}:\/\/))`;
const LOGINS = [
  new RegExp(String.raw`${LOGIN_START}([^\s:/@]{0,256}):([^\s@]{1,4096})@`, 'g'),
  // Most parsers accept an unescaped `@` in the user and the password, because they look for the last one.
  new RegExp(String.raw`${LOGIN_START}([^\s:/]{0,256}):([^\s/]{1,4096})@`, 'g'),
];

const FIELD_START = String.raw`(?:password|passwd|pwd|secret|token)["']?[ \t]{0,64}[=:][ \t]{0,64}`;
/** A secret doesn't say which syntax it has, so a field's value is read in each of them. */
const FIELD_VALUES = [
  String.raw`"((?:[^"\\\n]|\\.){1,4096})"`,
  String.raw`'((?:[^'\\\n]|\\.){1,4096})'`,
  // ODBC.
  String.raw`\{((?:[^}\n]|\}\}){1,4096})\}`,
  // The query of a URL.
  String.raw`([^\s"'&;][^\s&]{0,4096})`,
  // libpq, and shell variables.
  String.raw`([^\s"'&;]\S{0,4096})`,
  // ADO.NET and JDBC.
  String.raw`([^\s"';][^\n;]{0,4096})`,
  // StackExchange.Redis, and YAML within braces.
  String.raw`([^\s"',}][^\n,}]{0,4096})`,
  // A line of an INI or YAML file.
  String.raw`([^\s"';][^\n]{0,4096})`,
];
const FIELDS = [...FIELD_VALUES.map((value) => new RegExp(FIELD_START + value, 'gi')), /^(?:Bearer|Basic) (\S+)$/gi];

/**
 * Returns the passwords inside a secret, as they are written and decoded: that of each URL, the value of each field whose
 * name ends in `password`, `passwd`, `pwd`, `secret` or `token`, and the credentials of an `Authorization` header.
 */
export function innerPasswords(text: string): string[] {
  const logins = LOGINS.flatMap((pattern) => [...text.matchAll(pattern)]);
  const fields = FIELDS.flatMap((pattern) => [...text.matchAll(pattern)]);
  return [
    ...logins.flatMap(([, user = '', password = '']) => formsOfLogin(user, password)),
    ...fields.flatMap(([, value = '']) => formsOfPassword(value.trimEnd())),
  ];
}

/** A password that is also the user's name, as in `postgres:postgres`, is not masked alone: names are no secrets. */
function formsOfLogin(user: string, password: string): string[] {
  const alone = password === user ? [] : formsOfPassword(password);
  const login = `${user}:${password}`;
  const basicCredentials = Buffer.from(unescape(login)).toString('base64');
  return alone.length > 0 ? [...alone, basicCredentials] : [login, basicCredentials];
}

function formsOfPassword(written: string): string[] {
  const forms = [
    written,
    unescape(written),
    unescape(written.replaceAll('+', ' ')),
    withoutBackslashes(written),
    written.replaceAll('}}', '}'),
  ];
  return [...new Set(forms)].filter(({ length }) => length >= MIN_LONE_PASSWORD_CHARACTERS);
}

function withoutBackslashes(text: string): string {
  return text.replaceAll(/\\(?:u([\dA-Fa-f]{4})|(.))/g, (_, code: string | undefined, character: string) =>
    code === undefined ? character : String.fromCharCode(Number.parseInt(code, 16)),
  );
}
