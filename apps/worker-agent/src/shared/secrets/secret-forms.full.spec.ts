import { spawnSync } from 'node:child_process';
import { SECRET_MASK } from '@synod/jobs';
import { masked, Masker } from './masker.js';
import { secretForms } from './secret-forms.js';

/** Every piece of these values that must not be shown contains `zq`. */
const VALUES = [
  "zqTr0ub4dor'horse-zq",
  "'zq''twice-zq'",
  'zq$1 "and" `zq`\\back!,zq',
  "#zq=~home;<a>&b/zq it's (zq)",
  "zq-pässwörd'€😀-zq",
  "zq\ttab\u001b'zq",
  '-----BEGIN zq KEY-----\nMIIzqEvQ+BADA/Nzq\n  zq  two\tblanks\nzq=\n-----END zq KEY-----\n',
  "zq-line-1\r\nzq'line-2\r\n",
];

const PRINTERS: readonly (readonly [shell: string, script: string])[] = [
  ['bash', 'set -x; true --password "$KEY" "--key=$KEY"'],
  ['bash', 'set -fx; true $KEY'],
  ['bash', 'set -x; COPY=$KEY'],
  ['bash', 'set -x; [[ given == "$KEY" ]]'],
  ['bash', 'set -x; [[ given != "Bearer $KEY"* ]]'],
  ['bash', 'set -x; [[ given =~ "$KEY" ]]'],
  ['bash', 'printf "%q\\n" "$KEY" "key=$KEY"'],
  ['bash', 'echo "${KEY@Q}"'],
  ['bash', 'declare -p KEY'],
  ['bash', 'set -f; echo $KEY'],
  ['sh', 'set -x; true "$KEY"'],
  ['sh', 'export -p'],
];

function maskedText(text: string, value: string): string {
  return masked(Buffer.from(text), [Buffer.from(value)]).toString();
}

function maskedByteByByte(output: Buffer, value: string): string {
  const masker = new Masker([Buffer.from(value)]);
  return Buffer.concat([...Array.from(output, (byte) => masker.push(Buffer.of(byte))), masker.end()]).toString();
}

describe('a secret is masked', () => {
  test.each(PRINTERS)('when %s runs %s, however the output is cut', (shell, script) => {
    for (const LC_ALL of ['C', 'C.UTF-8']) {
      for (const KEY of VALUES) {
        const env = { PATH: process.env.PATH, LC_ALL, KEY };
        // With a socket as its standard input, bash would read the user's startup files.
        const { stdout, stderr } = spawnSync(shell, ['-c', script], { env, stdio: ['ignore', 'pipe', 'pipe'] });
        const output = Buffer.concat([stdout, stderr]);
        const shown = maskedByteByByte(output, KEY);
        expect(shown).toContain(SECRET_MASK);
        expect(shown).not.toMatch(/z\\?q/);
        expect(masked(output, [Buffer.from(KEY)]).toString()).toBe(shown);
      }
    }
  });

  test.each(VALUES)('in JSON: %j', (value) => {
    expect(maskedText(JSON.stringify({ key: value.trim() }), value)).toBe(`{"key":"${SECRET_MASK}"}`);
  });

  test('in JSON that escapes more than it must', () => {
    const output = String.raw`"p\u00e4ss/<1>" "p\u00e4ss\/<1>" "päss/\u003c1\u003e"`;
    expect(maskedText(output, 'päss/<1>')).toBe(`"${SECRET_MASK}" "${SECRET_MASK}" "${SECRET_MASK}"`);
  });

  test.each(['p%40ss!%20%2F%C3%A4', 'p%40ss%21%20%2F%C3%A4', 'p%40ss%21%20/%C3%A4', 'p%40ss%21+%2F%C3%A4'])(
    'in a URL, as %s',
    (encoded) => {
      expect(maskedText(`postgres://ann:${encoded}@db`, 'p@ss! /ä')).toBe(`postgres://ann:${SECRET_MASK}@db`);
    },
  );

  test.each([
    ['postgresql://etl:only-zq-example@db:5432/shop', 'only-zq-example'],
    ['postgresql://etl:p%40ss%2Fzq-word@db/shop', 'p@ss/zq-word'],
    ['postgresql://etl:p@ss-zq-word@db/shop', 'p@ss-zq-word'],
    ['mysql://etl:pass/zq-word@db/shop', 'pass/zq-word'],
    ['redis://:zq-password@cache:6379/0', 'zq-password'],
    ['amqp://a:first-zq@one,amqp://b:second-zq@two', 'second-zq'],
    ['https://etl:zq-password@example.org', btoa('etl:zq-password')],
    ['mysql://etl:zq1@db/shop', 'etl:zq1'],
    ['jdbc:postgresql://db/shop?user=etl&password=zq%20secret&ssl=true', 'zq secret'],
    ['Server=db;Uid=etl;Pwd=zq-password;', 'zq-password'],
    [String.raw`host=db password='zq it\'s' dbname=shop`, "zq it's"],
    [String.raw`{"login": "etl", "password": "zq\"quoted"}`, 'zq"quoted'],
    ['user: etl\napi_token: zq-token\n', 'zq-token'],
    ['Bearer zq-token', 'zq-token'],
    ['bearer zq-token', 'zq-token'],
    ['postgresql://etl@server:zq-password@db/shop', 'zq-password'],
    ['etl:zq-password@tcp(db:3306)/shop', 'zq-password'],
    ['jdbc:postgresql://db/shop?password=zq+two+words&ssl=true', 'zq two words'],
    ['Driver={ODBC Driver 18};Pwd={zq;a}}b-c};Uid=etl', 'zq;a}b-c'],
    ['Server=db;Password=zq&more words;User Id=etl', 'zq&more words'],
    ['host=db password=zq;a&b,c dbname=shop', 'zq;a&b,c'],
    ['cache:6380,password=zq-password,ssl=True', 'zq-password'],
    ['{user: etl, password: zq-password}', 'zq-password'],
    ['[db]\r\npassword   = zq; a, b\r\nuser       = etl\r\n', 'zq; a, b'],
    [String.raw`{"password": "zq-p\u00e4ss"}`, 'zq-päss'],
  ])('when a program prints only the password of %j', (value, password) => {
    expect(maskedText(`password <${password}> for etl at db`, value)).toBe(`password <${SECRET_MASK}> for etl at db`);
  });

  test('without hiding the name of a user whose password is the same word', () => {
    const output = maskedText('table postgres at pg://postgres:postgres@db', 'postgres://postgres:postgres@db/shop');
    expect(output).toBe(`table postgres at pg://${SECRET_MASK}@db`);
  });

  test('line by line when it is indented, prefixed or printed in part', () => {
    const value = 'first line\n  second line\r\nthird line';
    expect(maskedText('key: |\n    first line\n      second line\n12:00 third line\n', value)).toBe(
      `key: |\n    ${SECRET_MASK}\n      ${SECRET_MASK}\n12:00 ${SECRET_MASK}\n`,
    );
  });

  test('with its short lines only where it appears whole', () => {
    const value = '{\n"password": "hunter2",\n"on":\ntrue\n}';
    expect(maskedText('{"on": true}', value)).toBe('{"on": true}');
    expect(maskedText(value, value)).toBe(SECRET_MASK);
  });

  test('as it is, if it is binary or so large that not all of its forms are kept', () => {
    const binary = Buffer.of(0xff, 0xfe, 0x0a, 0xfd, 0xfc);
    const large = Buffer.from(Array.from({ length: 12_000 }, (_, line) => `it's "line" ${line} \\ $ é`).join('\n'));
    const forms = secretForms([large, binary]);
    expect(forms.reduce((sum, { length }) => sum + length, 0)).toBeLessThan(large.length + 2 ** 20 + 10);
    expect(forms.slice(0, 2).map(({ length }) => length)).toEqual([large.length, binary.length]);
    expect(masked(binary, [binary]).toString()).toBe(SECRET_MASK);
  });
});
