import { readBody } from './json-body.js';

/** A JSON parser with the same callback interface as Fastify's. */
function parse(text: string, done: (fault: Error | null, json?: unknown) => void): void {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return done(error as Error);
  }
  done(null, json);
}

function detailOf(body: string | Buffer): string {
  try {
    readBody(Buffer.from(body as string), parse);
  } catch (error) {
    return (error as { problem: { detail: string } }).problem.detail;
  }
  throw new Error('was not refused');
}

describe('the body of a request', () => {
  it.each([
    ['UTF-8', Buffer.from('{"a":"é"}')],
    ['UTF-8 with a byte order mark', Buffer.from('\ufeff{"a":"é"}')],
    ['UTF-16 with a byte order mark', Buffer.from('\ufeff{"a":"é"}', 'utf16le')],
  ])('is read as %s', (_, bytes) => {
    expect(readBody(bytes, parse)).toEqual({ a: 'é' });
  });

  it('in another encoding is refused with its line', () => {
    expect(detailOf(Buffer.from('{"a":\n"é"}', 'latin1'))).toBe('body:2 is not UTF-8: save it as UTF-8.');
  });

  it.each([
    ['// x\n{}', 1],
    ['{\n"a": 1,\n}', 3],
    ['{"a":1}\n{"b":2}', 2],
    ["{\n\n'a':1}", 3],
    ['{\n"a":', 2],
    ['{"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa": [1, 2],\n\n"bbbbbbbbbbbbbbbbbbbbbbbbb": x}', 3],
  ])('%j is invalid JSON in line %i', (body, line) => {
    expect(detailOf(body)).toMatch(new RegExp(`^body:${line} is not valid JSON: use double quotes`));
  });

  it.each(['4000000000000000123', '-9007199254740993', '12e4567'])('the number %s would lose digits', (number) => {
    expect(detailOf(`{"a": "\\"1\\\\",\n"b": [${number}]}`)).toBe(
      `body:2: the number ${number} would lose digits: put it in quotes.`,
    );
    expect(readBody(Buffer.from(`{"a": "${number}"}`), parse)).toEqual({ a: number });
  });

  it.each(['9007199254740992', '100000000000000000000', '3.141592653589793238', '1e21'])('%s is kept', (number) => {
    expect(readBody(Buffer.from(number), parse)).toBe(Number(number));
  });

  it('is refused before it is parsed if its objects would take too much memory', () => {
    const parser = jest.fn(parse);
    expect(() => readBody(Buffer.from(`[${'{},'.repeat(20_000)}{}]`), parser, 2 ** 20)).toThrow(
      expect.objectContaining({ problem: expect.objectContaining({ status: 400 }) as unknown }) as Error,
    );
    expect(parser).not.toHaveBeenCalled();
  });

  it('with a duplicate key is refused, as the first value would be lost', () => {
    expect(detailOf('{"queue": "a",\n"exec": {"env": {"A": "}{", "A" : ""}}}')).toBe(
      'body:2: "A" appears twice: remove one.',
    );
    const same = { a: { b: 'b', c: ['b', { b: '"b":' }] }, b: 1 };
    expect(readBody(Buffer.from(JSON.stringify(same)), parse)).toEqual(same);
  });
});
