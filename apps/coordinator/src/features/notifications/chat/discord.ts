import type { Message } from '../message.js';
import type { Outcome } from '../outcome.js';
import { permanentFailure } from '../post.js';
import type { ChatService } from './chat-service.js';
import { chatText, codeBlocks, COLOURS } from './chat-text.js';

/** Without `wait`, Discord reports success even for a message that it fails to save. */
export const DISCORD: ChatService = { format, query: { wait: 'true' }, failureOf };

const MAX_DESCRIPTION_CHARACTERS = 4_096;

function format(message: Message): object {
  const text = chatText(message);
  const blocks = codeBlocks(text);
  // The link isn't the embed's `url`, because Discord refuses the whole message if that URL's host has no domain.
  const linked = message.link === undefined ? blocks : `${blocks}\n${message.link}`;
  return {
    allowed_mentions: { parse: [] },
    embeds: [
      {
        title: text.title,
        description: linked.length <= MAX_DESCRIPTION_CHARACTERS ? linked : blocks,
        color: Number.parseInt(COLOURS[text.tone].slice(1), 16),
        footer: { text: text.footer },
      },
    ],
  };
}

/** Discord bans addresses that keep calling a webhook after these statuses. */
function failureOf(status: number): Outcome | undefined {
  if (![401, 403, 404].includes(status)) return undefined;
  return permanentFailure(status, 'the webhook was deleted, or its URL is wrong');
}
