import { option, UsageError } from '@synod/config';
import type { ResolvedOptions } from '@synod/config';
import { httpsCredentials, isLoopback, parseAddress, RpcSetupError } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';

const group = 'Incoming webhooks';

export const DEFAULT_WEBHOOK_RATE = 10;

export const WEBHOOK_OPTIONS = {
  webhookListen: option.address({
    summary:
      'Address of an additional HTTP server that serves only webhooks, and asks for no client certificate; default: none',
    group,
  }),
  webhookTlsCert: option.string({
    summary: 'Certificate of --webhook-listen, as a PEM file; default: the value of --tls-cert',
    valueName: 'file',
    group,
  }),
  webhookTlsKey: option.string({ summary: 'Key of --webhook-tls-cert, as a PEM file', valueName: 'file', group }),
  webhookPlaintext: option.boolean({
    summary: 'Serves --webhook-listen without TLS, for use behind a proxy that ends TLS',
    group,
  }),
  webhookRate: option.integer({
    summary: 'Rate of deliveries that this coordinator accepts for each schedule. Ten times as many may come at once',
    unit: 'per second',
    min: 1,
    max: 1_000,
    default: DEFAULT_WEBHOOK_RATE,
    group,
  }),
};

/** Where and how the server that serves only webhooks listens. */
export interface WebhookListener {
  readonly address: string;
  readonly security: RpcSecurity;
}

export interface WebhookSettings {
  readonly ratePerSecond: number;
  readonly listener: WebhookListener | undefined;
}

type WebhookOptions = ResolvedOptions<typeof WEBHOOK_OPTIONS>;

/** Validates the options. `security` is the coordinator's own. Throws UsageError. */
export function webhookSettings(options: WebhookOptions, security: RpcSecurity): WebhookSettings {
  const { webhookListen: address, webhookRate: ratePerSecond } = options;
  if (address === undefined) {
    if (options.webhookPlaintext || (options.webhookTlsCert ?? options.webhookTlsKey) !== undefined) {
      throw conflict('--webhook-tls-cert, --webhook-tls-key and --webhook-plaintext need --webhook-listen host:port');
    }
    return { ratePerSecond, listener: undefined };
  }
  const listener = { address, security: listenerSecurity(options, security) };
  const { tlsCertFile, insecure } = listener.security;
  if (tlsCertFile === undefined && !insecure && !isLoopback(parseAddress(address).host)) {
    throw conflict(
      `--webhook-listen ${address} needs TLS: give --webhook-tls-cert and --webhook-tls-key, or --webhook-plaintext behind a proxy that ends TLS`,
    );
  }
  if (options.webhookTlsCert !== undefined) checkTlsFiles(listener);
  return { ratePerSecond, listener };
}

/** Loads the listener's own TLS files, and reports a problem under the names of the listener's options. */
function checkTlsFiles({ address, security }: WebhookListener): void {
  try {
    httpsCredentials(address, security);
  } catch (error) {
    if (!(error instanceof RpcSetupError)) throw error;
    const message = `--webhook-listen: ${error.message.replaceAll(/--tls-(cert|key)/g, '--webhook-tls-$1')}`;
    throw new UsageError({ code: 'invalidValue', option: 'webhook-tls-cert' }, message);
  }
}

function listenerSecurity(options: WebhookOptions, security: RpcSecurity): RpcSecurity {
  const { webhookTlsCert: tlsCertFile, webhookTlsKey: tlsKeyFile, webhookPlaintext } = options;
  if ((tlsCertFile === undefined) !== (tlsKeyFile === undefined)) {
    throw conflict('--webhook-tls-cert and --webhook-tls-key go together: give both');
  }
  if (tlsCertFile === undefined) return webhookPlaintext ? { insecure: true } : security;
  if (webhookPlaintext) throw conflict('--webhook-plaintext and --webhook-tls-cert exclude each other: give one');
  return { tlsCertFile, tlsKeyFile, insecure: false };
}

function conflict(message: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option: 'webhook-listen' }, message);
}
