import type { Message } from '../message.js';
import type { Outcome } from '../outcome.js';
import { permanentFailure } from '../post.js';
import type { ChatService } from './chat-service.js';
import { chatText, codeBlocks, COLOURS } from './chat-text.js';

export const MATTERMOST: ChatService = { format, failureOf };

/** Matches the id in Mattermost's own errors, which tells them from those of a proxy in front of it. */
const OWN_ERROR = /"id":\s*"web\.incoming_webhook\./;

/**
 * Formats a message as an attachment. Mattermost also notifies people of their first names and chosen keywords, but
 * searches neither titles nor code blocks for them.
 */
function format(message: Message): object {
  const text = chatText(message);
  return {
    attachments: [
      {
        fallback: text.title,
        color: COLOURS[text.tone],
        title: text.title,
        title_link: message.link,
        text: codeBlocks(text),
        footer: text.footer,
      },
    ],
  };
}

function failureOf(status: number, body: string): Outcome | undefined {
  if (![401, 403, 404].includes(status) || !OWN_ERROR.test(body)) return undefined;
  return permanentFailure(status, 'the webhook or its channel was deleted, or the webhook may not post there');
}
