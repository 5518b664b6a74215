/** The error doesn't repeat the URL. A password with `/`, `?` or `#` would otherwise be taken for the server's name. */
export function checkRedisUrl(text: string): void {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const hasServer = url !== undefined && /^rediss?:$/.test(url.protocol) && url.hostname !== '';
  if (hasServer && /^(\/\d*)?$/.test(url.pathname) && !(url.search + url.hash).includes('@')) return;
  throw new TypeError(
    'The URL of Redis must have the form redis://user:password@host:port/database, or start with rediss://. ' +
      'Percent-encode special characters in the password.',
  );
}
