import { createHash, randomBytes } from 'node:crypto';

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

/** The SASL service name, which is the same for all ZooKeeper servers. */
const SERVICE = 'zookeeper/zk-sasl-md5';
const FIRST_USE = '00000001';

/** Computes the response to a SASL DIGEST-MD5 challenge (RFC 2831), as ZooKeeper's DigestLoginModule requires. */
export function answerChallenge(
  challenge: string,
  credentials: Credentials,
  cnonce = randomBytes(16).toString('hex'),
): string {
  const { username, password } = credentials;
  const fields = Object.fromEntries(
    [...challenge.matchAll(/([\w-]+)=(?:"([^"]*)"|([^,]*))/g)].map(([, name = '', quoted, plain]) => [
      name,
      quoted ?? plain,
    ]),
  );
  const { realm = '', nonce = '' } = fields;
  const secret = Buffer.concat([md5(`${username}:${realm}:${password}`), Buffer.from(`:${nonce}:${cnonce}`)]);
  const parts = [hex(secret), nonce, FIRST_USE, cnonce, 'auth', hex(`AUTHENTICATE:${SERVICE}`)];
  const quoted = { username: username.replace(/["\\]/g, '\\$&'), realm, nonce, cnonce, 'digest-uri': SERVICE };
  const named = Object.entries(quoted).map(([name, value]) => `${name}="${value}"`);
  return ['charset=utf-8', ...named, `nc=${FIRST_USE}`, 'qop=auth', `response=${hex(parts.join(':'))}`].join(',');
}

function md5(value: string | Buffer): Buffer {
  return createHash('md5').update(value).digest();
}

function hex(value: string | Buffer): string {
  return md5(value).toString('hex');
}
