import { SynodClientError } from '../errors.js';

const PAGE_SIZE = 1_000;

interface PageRequest {
  readonly pageSize?: number;
  readonly pageToken?: string;
}

/**
 * Returns the responses that make up a list whose pages are optional. One response is faster, and shows a single
 * moment, so pages are asked for only if the list doesn't fit one response.
 */
export async function wholeList<Response extends { readonly nextPageToken: string }>(
  ask: (page: PageRequest) => Promise<Response>,
): Promise<Response[]> {
  try {
    return [await ask({})];
  } catch (error) {
    if (!(error instanceof SynodClientError && error.facts.reason === 'MESSAGE_TOO_LARGE')) throw error;
  }
  const pages: Response[] = [];
  let pageToken = '';
  do {
    const page = await ask({ pageSize: PAGE_SIZE, pageToken });
    pages.push(page);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return pages;
}
