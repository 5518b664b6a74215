import type { Message } from '../message.js';
import type { FailureOf } from '../post.js';

/** How to post to the incoming webhooks of one chat service. */
export interface ChatService {
  /** Returns the request's JSON. It stays within the service's limits, and no text of a job can mention anyone. */
  readonly format: (message: Message) => object;
  /** Parameters that are added to the webhook's URL. */
  readonly query?: Readonly<Record<string, string>>;
  readonly failureOf: FailureOf;
}
