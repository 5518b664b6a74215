import { isDeepStrictEqual } from 'node:util';
import { clientError } from '../errors.js';

/** The idempotency keys of a test client. They never expire. An empty key is no key. */
export class TestKeys {
  private readonly uses = new Map<string, { readonly content: unknown; readonly answer: unknown }>();

  /**
   * Returns the answer to the key's first request, or undefined if the key is new.
   * @throws SynodClientError if the first request had another content
   */
  answerTo<Answer>(key: string, content: unknown): Answer | undefined {
    const use = this.uses.get(key);
    if (use === undefined || isDeepStrictEqual(use.content, content)) return use?.answer as Answer | undefined;
    const message = `the idempotency key ${key} was used for another request: choose a new key`;
    throw clientError('failedPrecondition', message, { reason: 'IDEMPOTENCY_KEY_REUSED' });
  }

  remember(key: string, content: unknown, answer: unknown): void {
    if (key !== '') this.uses.set(key, { content, answer });
  }
}
