import { encodeResult } from './result.js';

function resultOf(text: string): { body: string; truncated: boolean } {
  const answer = { status: 200, headers: {}, body: Buffer.from(text), truncated: false, from: '' };
  return JSON.parse(encodeResult(answer, 'http://example.org/').toString()) as ReturnType<typeof resultOf>;
}

it('a whole response keeps a replacement character at its end', () => {
  expect(resultOf('a\ufffd')).toMatchObject({ body: 'a\ufffd', truncated: false });
});

it.each(['', 'a', 'ab'])('a truncated response that begins with %j ends with a whole character', (start) => {
  const { body, truncated } = resultOf(start + '€'.repeat(22_000));
  expect(truncated).toBe(true);
  expect(body).toMatch(/^\w*€+$/);
});
