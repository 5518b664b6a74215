import type { Message } from '../message.js';
import type { Outcome } from '../outcome.js';
import { failureOfStatus, permanentFailure } from '../post.js';
import type { ChatService } from './chat-service.js';
import { chatText } from './chat-text.js';

export const TEAMS: ChatService = { format, failureOf };

const TITLE_COLOURS = { bad: 'Attention', good: 'Good', neutral: 'Default' };
/** Each line is an element of the card, so the number of lines must be limited to stay below Teams' 28 KB. */
const MAX_LINES_PER_SECTION = 25;
/** The webhooks of Office 365 connectors report failures with status 200, and this text in the body. */
const FAILURE_IN_BODY = /Microsoft Teams endpoint returned HTTP error ([45]\d\d)/;

/** Formats a message as an Adaptive Card, which the webhooks of both Workflows and connectors take. */
function format(message: Message): object {
  const { title, details, output, footer, tone } = chatText(message);
  const card = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    msteams: { width: 'Full' },
    body: [
      ...section([title], { weight: 'Bolder', size: 'Medium', color: TITLE_COLOURS[tone] }),
      ...section(linesOf(details).slice(0, MAX_LINES_PER_SECTION), {}),
      ...section(linesOf(output).slice(-MAX_LINES_PER_SECTION), { fontType: 'Monospace' }),
      ...section([footer], { size: 'Small', isSubtle: true }),
    ],
    actions: message.link === undefined ? [] : [{ type: 'Action.OpenUrl', title: 'Open in Synod', url: message.link }],
  };
  return {
    type: 'message',
    summary: title,
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content: card }],
  };
}

/** Returns a card element for each line. Unlike a `TextBlock`, a `TextRun` isn't read as Markdown. */
function section(lines: readonly string[], style: object): object[] {
  return lines.map((text, index) => ({
    type: 'RichTextBlock',
    spacing: index === 0 ? 'Default' : 'None',
    inlines: [{ type: 'TextRun', text, ...style }],
  }));
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}

function failureOf(status: number, body: string): Outcome | undefined {
  const realStatus = Number(FAILURE_IN_BODY.exec(body)?.[1] ?? status);
  if ([401, 403, 404].includes(realStatus)) {
    return permanentFailure(realStatus, 'the workflow was deleted, does not admit anyone, or its URL is wrong');
  }
  return realStatus === status ? undefined : failureOfStatus(realStatus);
}
