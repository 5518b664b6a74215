import type { Message } from '../message.js';
import type { Outcome } from '../outcome.js';
import { permanentFailure } from '../post.js';
import type { ChatService } from './chat-service.js';
import { keepStart } from './chat-text.js';

export const SLACK: ChatService = { format, failureOf };

/** The most characters of text in one block of a Slack message. It leaves a margin below Slack's limit of 3,000. */
const MAX_SLACK_CHARACTERS = 2_900;

const FINAL_STATUSES: ReadonlySet<number> = new Set([400, 401, 403, 404, 410]);
/** Slack's error responses consist of one such code. The error pages of proxies don't. */
const ERROR_CODE = /^[a-z]+(_[a-z]+)+$/;
const DOCUMENTED_CODES: ReadonlySet<string> = new Set([
  'action_prohibited',
  'channel_is_archived',
  'channel_not_found',
  'invalid_blocks',
  'invalid_payload',
  'invalid_token',
  'no_active_hooks',
  'no_service',
  'no_service_id',
  'no_team',
  'no_text',
  'posting_to_general_channel_denied',
  'team_disabled',
  'user_not_found',
]);

function failureOf(status: number, body: string): Outcome | undefined {
  if (!FINAL_STATUSES.has(status) || !ERROR_CODE.test(body)) return undefined;
  return permanentFailure(status, DOCUMENTED_CODES.has(body) ? body : 'Slack refuses this webhook');
}

/**
 * Formats a message for Slack. User-supplied text is escaped or sent as plain text, so it can't add mentions or links.
 */
function format({ title, details, job, link, incidentKey, id }: Message): object {
  const escaped = (text: string): string =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const plain = (text: string) => ({
    type: 'plain_text',
    text: keepStart(escaped(text), MAX_SLACK_CHARACTERS),
    emoji: false,
  });
  const output = job?.lastLines.join('\n') ?? '';
  const heading = link === undefined ? escaped(title) : `<${link}|${escaped(title)}>`;
  return {
    text: escaped(title),
    blocks: [
      { type: 'section', text: { type: 'mrkdwn', text: `*${heading}*`, verbatim: true } },
      { type: 'section', text: plain(details.join('\n')) },
      ...(output === ''
        ? []
        : [
            {
              type: 'rich_text',
              elements: [{ type: 'rich_text_preformatted', elements: [{ type: 'text', text: output }] }],
            },
          ]),
      { type: 'context', elements: [plain(`incident ${incidentKey}, message ${id}`)] },
    ],
  };
}
