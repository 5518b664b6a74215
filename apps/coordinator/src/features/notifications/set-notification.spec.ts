import { shownReceiver } from '@synod/contracts';
import { notificationWarnings, setNotificationCommand } from './set-notification.js';

const specFor = (to: string) => ({ to: [to], on: [], queue: '', schedule: '', labels: {} });
const warningsFor = (to: string) => notificationWarnings({ canMail: true, makesPlainBackups: false }, specFor(to));

describe('the URL of a chat', () => {
  it.each(['slack', 'teams', 'discord', 'mattermost'])('is a secret, for %s', (kind) => {
    const to = `${kind}:https://chat.test/hooks/key?sig=key`;
    expect(shownReceiver(to)).toBe(`${kind}:https://chat.test/…`);
    expect(setNotificationCommand('ops', specFor(to)).notification.signingKey).toBe('');
  });

  it.each([
    ['discord', 'https://discord.com/api/webhooks/1/key'],
    ['teams', 'https://example.webhook.office.com/webhookb2/key'],
    [
      'teams',
      'https://default0a.1b.environment.api.powerplatform.com:443/powerautomate/automations/direct/workflows/1',
    ],
  ])('causes a warning without %s: before it', (kind, url) => {
    expect(warningsFor(url)).toEqual([expect.stringContaining(`/… takes only its own format: write ${kind}:`)]);
    expect(warningsFor(`${kind}:${url}`)).toEqual([]);
  });
});
