import { indented } from './json-text.js';

describe('indenting a payload or a result', () => {
  it('indents JSON, and keeps the spaces in its strings', () => {
    expect(indented('{"to":"a  b"}')).toBe('{\n  "to": "a  b"\n}');
  });

  it.each(['{"id":9007199254740993}', '{"price":1.10}', '{"a":1,"a":2}', 'plain text'])(
    'leaves %s as it is',
    (text) => {
      expect(indented(text)).toBe(text);
    },
  );
});
