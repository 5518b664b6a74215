import { formatAddress } from '@synod/base';
import { option, UsageError } from '@synod/config';
import { parseAddress } from '@synod/rpc';

/** By default, the port for signing certificates is the gRPC port plus this offset. */
const JOIN_PORT_OFFSET = 200;

export const SIGNING_OPTIONS = {
  tlsCaKey: option.string({
    summary:
      'PEM private key of a CA in --tls-ca. With it, this coordinator signs certificates for hosts that present a join token from `synod cluster invite --role`. ' +
      'The file must be readable only by its owner and group',
    valueName: 'file',
    group: 'Security',
  }),
  joinListen: option.address({
    summary: `Address at which this coordinator signs certificates; default: the host of --listen, and its port + ${JOIN_PORT_OFFSET}`,
    group: 'Security',
  }),
};

export interface SigningPlan {
  readonly caFile: string;
  readonly keyFile: string;
  readonly listen: string;
}

/** Returns undefined if this coordinator signs no certificates. Throws UsageError for invalid options. */
export function signingPlan(options: {
  readonly listen: string;
  readonly joinListen: string | undefined;
  readonly tlsCa: string | undefined;
  readonly tlsCaKey: string | undefined;
}): SigningPlan | undefined {
  const { tlsCa: caFile, tlsCaKey: keyFile, joinListen } = options;
  if (keyFile === undefined) {
    if (joinListen === undefined) return undefined;
    throw refusal('--join-listen is where certificates are signed: it needs --tls-ca-key');
  }
  if (caFile === undefined) throw refusal('--tls-ca-key needs --tls-ca, with the certificate of that authority');
  if (joinListen !== undefined) return { caFile, keyFile, listen: joinListen };
  const { host, port } = parseAddress(options.listen);
  if (port + JOIN_PORT_OFFSET > 65_535)
    throw refusal(`--listen ${options.listen} leaves no port ${JOIN_PORT_OFFSET} above it: give --join-listen`);
  return { caFile, keyFile, listen: formatAddress({ host, port: port === 0 ? 0 : port + JOIN_PORT_OFFSET }) };
}

function refusal(message: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option: 'tls-ca-key' }, message);
}
