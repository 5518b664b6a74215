import { aMessage } from '../../../testing/messages.spec-support.js';
import type { Message } from '../message.js';
import { DISCORD } from './discord.js';
import { MATTERMOST } from './mattermost.js';
import { SLACK } from './slack.js';
import { TEAMS } from './teams.js';

const BLOCKS = '```\nJob: j1\nExit status: 3\n```\n```\ndisk full\n```';
const LINK = 'https://synod.test/jobs/j1';
const SERVICES = Object.entries({ Teams: TEAMS, Discord: DISCORD, Mattermost: MATTERMOST });

const embedOf = (message: Message) =>
  (DISCORD.format(message) as { embeds: [{ title: string; description: string }] }).embeds[0];
const attachmentOf = (message: Message) =>
  (MATTERMOST.format(message) as { attachments: [{ text: string }] }).attachments[0];

/** A message with the same text in every place that a job or its owner can fill. */
const filledWith = (text: string) => aMessage([text, 'the end'], { title: text, details: [text, 'Host: db1'] });

describe('a message', () => {
  it('for Teams is an Adaptive Card with plain text and a button', () => {
    const lines = [
      'Schedule dump failed',
      'Job: j1',
      'Exit status: 3',
      'disk full',
      'incident test-i1, message test-m2',
    ];
    expect(TEAMS.format(aMessage())).toMatchObject({
      type: 'message',
      attachments: [
        {
          contentType: 'application/vnd.microsoft.card.adaptive',
          content: {
            type: 'AdaptiveCard',
            version: '1.2',
            body: lines.map((text) => ({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text }] })),
            actions: [{ type: 'Action.OpenUrl', url: LINK }],
          },
        },
      ],
    });
  });

  it('for Discord is an embed that allows no mentions', () => {
    expect(DISCORD.format(aMessage())).toMatchObject({
      allowed_mentions: { parse: [] },
      embeds: [{ title: 'Schedule dump failed', description: `${BLOCKS}\n${LINK}`, color: 0xd1242f }],
    });
  });

  it('for Mattermost is an attachment', () => {
    expect(MATTERMOST.format(aMessage())).toMatchObject({
      attachments: [
        { fallback: 'Schedule dump failed', title: 'Schedule dump failed', title_link: LINK, text: BLOCKS },
      ],
    });
  });

  it.each(SERVICES)('for %s has no empty parts if it lacks a job and a link', (_name, { format }) => {
    const json = JSON.stringify(format(aMessage([], { job: undefined, link: undefined })));
    expect(json).not.toMatch(/""|undefined|OpenUrl|title_link|```\\n\\n```/);
  });
});

describe("a job's text", () => {
  it.each([...SERVICES, ['Slack', SLACK] as const])(
    'does not push the task and the key out of %s',
    (_name, { format }) => {
      const details = ['Task: shop.buy', 'Limit key: acme', `Why: ${'&'.repeat(1_000)}`];
      expect(JSON.stringify(format(aMessage([], { details })))).toMatch(/Task: shop\.buy.*Limit key: acme/);
    },
  );

  it.each(SERVICES)('mentions nobody in %s', (_name, { format }) => {
    const mentions = [
      '@channel',
      '@everyone',
      '@here',
      '_@ann',
      '<!all>',
      '<@U12>',
      '<@&34>',
      '<at>ann</at>',
      '<AT id="0">',
    ];
    const json = JSON.stringify(format(filledWith(`${mentions.join(' ')} ann@example.org`)));
    for (const mention of mentions) {
      expect(json).not.toContain(mention);
      expect(json.replaceAll('\u200b', '')).toContain(JSON.stringify(mention).slice(1, -1));
    }
    expect(json).toContain('ann@example.org');
  });

  it.each(['```', '````\nann', 'a ``` [b](https://other.test)'])('%j does not end its code block', (text) => {
    expect(attachmentOf(filledWith(text)).text.match(/`{2,}/g)).toEqual(['```', '```', '```', '```']);
    expect(embedOf(filledWith(text)).description.match(/`{2,}/g)).toEqual(['```', '```', '```', '```']);
  });

  it.each(['x', '@', '"', '漢', '😀', 'a\n'])('of many %j is cut to fit, and keeps the last line', (unit) => {
    const message = filledWith(unit.repeat(20_000));
    const { title, description } = embedOf(message);
    expect(title.length).toBeLessThanOrEqual(256);
    expect(description.length).toBeLessThanOrEqual(4_096);
    expect(description).toContain('Host: db1');
    expect(attachmentOf(message).text.length).toBeLessThanOrEqual(4_000);
    const card = JSON.stringify(TEAMS.format(message));
    expect(Math.max(Buffer.byteLength(card), Buffer.byteLength(card, 'utf16le'))).toBeLessThan(28_000);
    for (const [, { format }] of SERVICES) {
      const json = JSON.stringify(format(message));
      expect(json).toContain('the end');
      // JSON escapes a surrogate only if it is half of a pair.
      expect(json).not.toContain('\\ud');
    }
  });
});
