import { Readable } from 'node:stream';
import type { CliIo } from '../io/io.js';
import { readSsoFile, ssoFileContent } from './sso-file.js';

const read = (text: string) => readSsoFile({ stdin: Readable.from([text]) } as unknown as CliIo, '-');
const withRule = (rule: string, settings = '') =>
  `providers:\n  company:\n    issuer: https://a.example\n    audience: synod\n${settings}    rules:\n      - ${rule}\n`;

describe('the file of synod sso set', () => {
  it('keeps the spelling of numbers, and gives all queues to a rule that names none', async () => {
    const { providers } = await read(withRule('{ claims: { sub: 0108234567890123456789 }, role: reader, ttl: 1h }'));
    expect(providers[0]?.rules).toEqual([
      { claims: { sub: '0108234567890123456789' }, role: 'reader', allQueues: true, ttlMs: 3_600_000 },
    ]);
  });

  it('is read back unchanged from what synod sso show prints', async () => {
    const rule = '{ claims: { groups: data }, role: submitter, queues: [reports], ttl: 12h }';
    const { providers } = await read(
      withRule(rule, '    for: people\n    scopes: [email]\n    clientSecret: (hidden)\n'),
    );
    expect((await read(JSON.stringify(ssoFileContent(providers)))).providers).toEqual(providers);
  });

  it.each([
    ['', ':1: providers is missing'],
    ['providers:', ':1: providers must be a mapping'],
    [withRule('{ claims: { a: b }, role: reader, queue: [a] }'), ':6: queue is an unknown key; did you mean queues?'],
    [withRule('{ claims: { a: b }, role: reader, queues: [] }'), ':6: queues is empty'],
    [withRule('{ claims: { a: b }, role: reader, queues: }'), ':6: queues must be a list'],
    [withRule('{ claims: { a: }, role: reader }'), ':6: a is empty'],
    [withRule('{ claims: { groups: [a, b] }, role: reader }'), ':6: groups must have one value: write a rule for each'],
    [withRule('{ claims: { a: b }, role: root }'), ':6: role must be one of'],
    [withRule('{ claims: { a: b }, role: reader, ttl: 1y }'), ':6: ttl must be a duration'],
    [withRule('{}', '    for: humans\n'), ':5: for must be people or programs'],
    [withRule('{}', '    clientId: x\n'), ':5: clientId is an unknown key'],
  ])('%j is refused with its line and cause', async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it("places the cluster's refusal of a field at its line", async () => {
    const file = await read(withRule('{ claims: { aud: synod }, role: reader }'));
    expect(file.errorAt('providers[0].rules[0].claims', 'would match everybody').message).toContain(
      ':6: claims would match everybody',
    );
  });
});
