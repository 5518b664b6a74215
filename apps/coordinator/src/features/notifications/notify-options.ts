import { hostname } from 'node:os';
import { option, UsageError } from '@synod/config';
import type { ResolvedOptions } from '@synod/config';

const group = 'Notifications and traces';

export const NOTIFY_OPTIONS = {
  smtp: option.string({
    summary:
      'Mail server for notifications: smtp://host:587, or smtps://host:465, with user:password@ before the host if the server requires a login. ' +
      'Use the same value on every coordinator',
    valueName: 'url',
    secret: true,
    group,
  }),
  mailFrom: option.string({
    summary: 'Sender address of notification mails; default: synod@ and the name of this host',
    valueName: 'address',
    pattern: /^[^\n\r]+@[^\s@]+$/,
    patternText: 'a mail address, such as synod@example.org',
    group,
  }),
  consoleUrl: option.string({
    summary:
      'Public URL of the console, for links in notifications; default: the HTTP address of the sending coordinator',
    valueName: 'url',
    group,
  }),
  otlpEndpoint: option.string({
    summary:
      'OpenTelemetry collector that receives a trace of each finished job over OTLP/HTTP, such as http://127.0.0.1:4318',
    valueName: 'url',
    group,
  }),
};

export interface NotifySettings {
  readonly smtp?: { readonly url: string; readonly from: string } | undefined;
  /** The console's URL without a trailing slash. */
  readonly consoleUrl?: string | undefined;
  readonly otlpEndpoint?: string | undefined;
}

/** Builds the notification settings from the options. Throws UsageError for an invalid URL. */
export function notifySettings(values: ResolvedOptions<typeof NOTIFY_OPTIONS>): NotifySettings {
  const url = checkedUrl(
    'smtp',
    values.smtp,
    /^smtps?:\/\/./,
    'smtp://mail.example.org:587; characters such as / # ? in a password are written %2F %23 %3F',
  );
  return {
    smtp: url === undefined ? undefined : { url, from: values.mailFrom ?? `synod@${hostname()}` },
    consoleUrl: checkedUrl('console-url', values.consoleUrl, /^https?:\/\/./, 'https://synod.example.org'),
    otlpEndpoint: checkedUrl('otlp-endpoint', values.otlpEndpoint, /^https?:\/\/[^@]+$/, 'http://127.0.0.1:4318'),
  };
}

function checkedUrl(name: string, value: string | undefined, form: RegExp, example: string): string | undefined {
  if (value === undefined || (form.test(value) && URL.canParse(value))) return value?.replace(/\/+$/, '');
  throw new UsageError({ code: 'invalidCombination', option: name }, `--${name} must be a URL such as ${example}`);
}
