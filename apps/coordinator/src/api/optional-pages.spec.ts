import { optionalPage } from './optional-pages.js';

const WHOLE = { pageSize: 0, pageToken: '' };
const keyOf = ({ name }: { name: string }): string => name;
const itemsOf = (names: string, bytes = 0) => names.split('').map((name) => ({ name, text: 'x'.repeat(bytes) }));

function pagesOf(items: ReturnType<typeof itemsOf>, pageSize: number): string[] {
  const pages: string[] = [];
  let pageToken = '';
  do {
    const page = optionalPage(items, { pageSize, pageToken }, keyOf);
    pages.push(page.items.map(keyOf).join(''));
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return pages;
}

it('a request without a page size gets the whole list or a refusal, and never a part', () => {
  expect(optionalPage(itemsOf('cab', 3_000_000), WHOLE, keyOf).items.map(keyOf)).toEqual(['c', 'a', 'b']);
  expect(() => optionalPage(itemsOf('abcd', 9_000_000), WHOLE, keyOf)).toThrow(
    expect.objectContaining({ reason: 'MESSAGE_TOO_LARGE' }) as Error,
  );
});

it('pages end by their number of entries or by their size, and skip nothing', () => {
  expect(pagesOf(itemsOf('edcba'), 3)).toEqual(['abc', 'de']);
  expect(pagesOf(itemsOf('edcba', 900_000), 3)).toEqual(['ab', 'cd', 'e']);
});
