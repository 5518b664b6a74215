import { Scalar } from 'yaml';
import { Literal, readYaml } from './yaml-text.js';

const valueOf = (text: string): unknown => readYaml(text, 'x.yaml')[0]?.value;

describe('readYaml', () => {
  it('keeps numbers and flags as they were typed, and keys as texts', () => {
    const literals = { a: '1.10', b: '01069', c: '12e4567', d: '4000000000000000123', e: 'True', '01': '+49' };
    const text = Object.entries(literals).map(([key, value]) => `${key}: ${value}\n`);
    const read = valueOf(text.join('')) as Record<string, Literal>;
    expect(Object.fromEntries(Object.entries(read).map(([key, value]) => [key, value.text]))).toEqual(literals);
    expect(read['a']).toEqual(new Literal('1.10', 1.1));
    expect(valueOf('{"a": "1.10", b: null, c: }')).toEqual({ a: '1.10', b: null, c: null });
  });

  it('decodes !!binary only when the caller enables it', () => {
    expect(readYaml('a: !!binary /wCA', 'x.yaml', ['binary'])[0]?.value).toEqual({ a: Buffer.from([0xff, 0, 0x80]) });
    expect(() => valueOf('a: !!binary /wCA')).toThrow('x.yaml:1: invalid YAML or JSON');
  });

  it('says in which line something stands', () => {
    const [first, second] = readYaml('a: &a\n  b:\n    - c\n    - d: 1\n---\nx: 1\ny: 2\n', 'x.yaml');
    expect([[], ['a', 'b'], ['a', 'b', 1, 'd'], ['a', 'no', 'b']].map((path) => first?.lineAt(path))).toEqual([
      1, 2, 4, 1,
    ]);
    expect(second?.lineAt(['y'])).toBe(7);
  });

  it('looks at each key of a large mapping only a few times, to read it and to find its line', () => {
    const keys = Array.from({ length: 300 }, (_, index) => `key${index}`);
    const values = new WeakMap<object, unknown>();
    let reads = 0;
    Object.defineProperty(Scalar.prototype, 'value', {
      configurable: true,
      get(this: object) {
        reads += 1;
        return values.get(this);
      },
      set(this: object, value: unknown) {
        values.set(this, value);
      },
    });
    try {
      const [document] = readYaml(keys.map((key) => `${key}: x\n`).join(''), 'x.yaml');
      expect(keys.map((key) => document?.lineAt([key]))).toEqual(keys.map((_, index) => index + 1));
    } finally {
      Reflect.deleteProperty(Scalar.prototype, 'value');
    }
    expect(reads).toBeGreaterThan(keys.length);
    expect(reads).toBeLessThan(20 * keys.length);
  });

  it('takes as many aliases as a file of jobs needs, and merges more than once', () => {
    expect(valueOf(`[&a { b: 1 }${', *a'.repeat(20_000)}]`)).toHaveLength(20_001);
    expect(valueOf('{a: &a {x: p}, b: &b {y: q}, c: {<<: *a, <<: *b}}')).toMatchObject({ c: { x: 'p', y: 'q' } });
  });

  it.each([
    ['exec: echo time: 12:30', 1, 'put the value in quotes'],
    ['exec: ls\ncron: * * * * *', 2, 'put the value in quotes'],
    ['cron: @daily', 1, 'put the value in quotes'],
    ['exec: !important', 1, 'put the value in quotes'],
    ['a: 1\nexec: *.sh', 2, 'put the value in quotes'],
    ['\n// nightly\n[{"a": 1}]', 2, "JSON doesn't allow comments"],
    ['[{"a": 1}, // first\n{"a": 2}]', 1, "JSON doesn't allow comments"],
    ['{"a": 1}\n{"a": 2}', 2, 'put them all in one list'],
    ['{"a": "http://x", b: [}', 1, 'a bracket is not closed'],
    ['a:\n\tb: 1', 2, 'use spaces'],
    ['a: 1\na: 2', 2, 'this key appears twice'],
    ['1: a\n"1": b', 2, 'this key appears twice'],
    ['Jobs of May\n- exec: ls', 1, 'neither a key nor a list item'],
    ['```yaml\na: 1\n```', 1, 'is a Markdown code fence'],
    ['# nightly\n```yaml\na: 1\n```', 2, 'is a Markdown code fence'],
    ['Save this file:\n\n~~~yaml\na: 1\n~~~', 3, 'is a Markdown code fence'],
    ['a: 1\n```', 2, 'is a Markdown code fence'],
    ['script: |\n  ```\nexec: a: b', 3, 'a colon followed by a space'],
    ['a: 1\nb:\u00a02\nc: 3', 2, 'an ordinary space'],
    ['a: 1\nexec: ! grep -q error log', 2, "can't start with !"],
    ['a: 1\nexec: ! [ -f lock ]', 2, "can't start with !"],
    ['a: 1\nexec: ! { grep -q a log; }', 2, "can't start with !"],
    ['a: 1\nexec: && ls', 2, "can't start with \\* or &"],
    ['exec: && [ -f lock ]', 1, 'put the value in quotes'],
    ['exec: &>log make', 1, 'put the value in quotes'],
    ['exec:\n  - test\n  - &&\n  - ls', 3, 'put the value in quotes'],
    ['env:\n  PASSWORD: &x7Fq\n  USER: ann', 2, 'put the value in quotes'],
    ['name: a\nexec:ls', 2, 'write "key: value"'],
    ['jobs:\n  - name: a\n   exec: ls', 3, "isn't lined up"],
    ['a: 1\nname: "a\nexec: ls\nqueue: b\n', 2, 'quote is not closed'],
    ['exec: "ls"# list', 1, 'a space before its #'],
    ['script: |\n      \n  ls', 3, 'an empty line above'],
    ['exec: {{ command }}', 1, 'fill it in'],
    ['exec: [\n - a\n]', 2, 'remove the brackets'],
    ['[{"exec": "jq .a // 1"},\n{"exec": "a" "b"}]', 2, 'an unexpected character'],
    ['- [', 1, 'a bracket is not closed'],
  ])('%j is refused with line %i: %s', (text, line, advice) => {
    expect(() => readYaml(text, 'x.yaml')).toThrow(new RegExp(`^x\\.yaml:${line}: invalid YAML or JSON: .*${advice}`));
  });

  it('refuses a comment in a .json file, which YAML would read as part of a value', () => {
    expect(() => readYaml('["a",\n // "b",\n "c"]', 'x.json')).toThrow(/^x\.json:2: .*doesn't allow comments/);
    expect(readYaml('["\\" // a", "ls /*"]', 'x.json')[0]?.value).toEqual(['" // a', 'ls /*']);
    expect(valueOf('[bazel, build, //app]')).toEqual(['bazel', 'build', '//app']);
  });

  it.each([
    ['{"exec": ["rm",\n // "-r",\n "a"]}', 2],
    ['{"env": {\n  /* "A": "1", */ "B": "2"\n}}', 2],
    ['{"payload": {"n": 3// three\n}}', 1],
    ['{"payload": {"url": "http://a",\n "n": 3 /* don\'t\n change */,\n}}', 2],
    ["{exec: ['rm',\r\n // '-r',\r\n 'a']}", 2],
    ['---\n{"exec": ["rm",\n // "-r",\n "a"]}', 3],
    ['{"exec": ["rm",\n // "-r",\n "a"], "timeout": 5m}', 2],
    ['env: {\n  /* on */ A: b }', 2],
  ])('refuses the comment in %j, whatever the name of the input', (text, line) => {
    expect(() => readYaml(text, 'input')).toThrow(new RegExp(`^input:${line}: .*doesn't allow comments`));
  });

  it.each([
    ['{\n  http: http://a/b\n}', { http: 'http://a/b' }],
    ['{\n  cwd: //server/share\n}', { cwd: '//server/share' }],
    ['["bazel", "build", //app]', ['bazel', 'build', '//app']],
    ['{ exec: ls /* }', { exec: 'ls /*' }],
    ['{"exec": "ls"} # see http://a', { exec: 'ls' }],
    ['a: !!seq [b]\nc: !!map\n  d: e', { a: ['b'], c: { d: 'e' } }],
    ['a: &unused b\nc: &a/b\n  d: e', { a: 'b', c: { d: 'e' } }],
    ['a: &a/b c\nd: *a/b\ne: &none\nf: *none', { a: 'c', d: 'c', e: null, f: null }],
  ])('reads the valid YAML %j, although it has the signs of comments, tags or anchors', (text, value) => {
    expect(valueOf(text)).toEqual(value);
  });

  it.each([
    ['brackets', '['.repeat(5000) + ']'.repeat(5000)],
    ['list items', `${'- '.repeat(20_000)}a\n- b`],
  ])('refuses %s that are nested too deeply for the parser', (_kind, text) => {
    expect(() => valueOf(text)).toThrow(/^x\.yaml:\d+: .*nested too deeply/);
  });

  it('refuses aliases that grow without end', () => {
    const levels = Array.from({ length: 12 }, (_, at) => `a${at + 1}: &a${at + 1} [${`*a${at}, `.repeat(9)}]`);
    expect(() => valueOf(['a0: &a0 x', ...levels].join('\n'))).toThrow('aliases expand to more than');
  });
});
