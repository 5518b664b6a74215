import fc from 'fast-check';
import type { CommandEnvelope } from '@synod/jobs';
import { anyEnvelope, anySpec, contractError } from './contracts.spec-support.js';
import { decodeCommand, decodeCommands, encodeCommand, encodeCommands, stampCommand } from './index.js';

const HEAD = '\u00030001763800000000';

const cancel = (sequence: number): CommandEnvelope => ({
  groupId: 0,
  version: 1,
  stampMs: 1_763_800_000_000,
  principal: '',
  traceContext: '',
  origin: { nodeId: 'c1', incarnation: 2, sequence, acknowledgedBelow: 7 },
  body: { type: 'cancelJob', jobId: `j${sequence}`, reason: '' },
});
const RECORDED_COLUMNS = '[[0],[1],[""],[""],[["c1"],[2],[7,8],[7]],["cancelJob",[0,["j7","j8"],[""]]]]';

const anySubmission: fc.Arbitrary<CommandEnvelope> = fc
  .tuple(anyEnvelope, fc.array(anySpec, { maxLength: 2 }), fc.string(), fc.boolean())
  .map(([envelope, specs, idempotencyKey, hasCaller]) => ({
    ...envelope,
    ...(hasCaller ? { caller: { address: '::1', tokenId: idempotencyKey, trusted: false } } : {}),
    body: { type: 'submitJobs', specs, idempotencyKey },
  }));

describe('a bundle of commands in the log', () => {
  it('is read as the same commands in the same order, all with the timestamp of the bundle', () => {
    fc.assert(
      fc.property(fc.array(anySubmission, { minLength: 1, maxLength: 5 }), fc.nat(), (envelopes, stampMs) => {
        const decoded = decodeCommands(stampCommand(encodeCommands(envelopes), stampMs));
        expect(decoded).toStrictEqual(envelopes.map((envelope) => ({ ...envelope, stampMs })));
      }),
    );
  });

  it('lies in the log byte for byte as it did when the format began', () => {
    const recorded = `${HEAD}[2,${RECORDED_COLUMNS}]`;
    expect(Buffer.from(encodeCommands([cancel(7), cancel(8)])).toString()).toBe(recorded);
    expect(decodeCommands(Buffer.from(recorded))).toStrictEqual([cancel(7), cancel(8)]);
  });

  it('is not used for a single command', () => {
    expect(encodeCommands([cancel(7)])).toEqual(encodeCommand(cancel(7)));
  });

  it('is unknown to a reader of single commands', () => {
    expect(contractError(() => decodeCommand(encodeCommands([cancel(7), cancel(8)]))).code).toBe('unknownCommand');
  });

  it.each([
    ['a type of the future', RECORDED_COLUMNS.replace('cancelJob', 'splitGroup')],
    ['a version of the future', RECORDED_COLUMNS.replace('[1]', '[2]')],
  ])('with %s is unknown: the replica must stop', (_, columns) => {
    expect(contractError(() => decodeCommands(Buffer.from(`${HEAD}[2,${columns}]`))).code).toBe('unknownCommand');
  });

  it.each([
    ['cut off', '[2,[[0],'],
    ['no list', 'null'],
    ['without columns', '[2]'],
    ['empty', `[0,${RECORDED_COLUMNS}]`],
    ['shorter than its count', `[3,${RECORDED_COLUMNS}]`],
    ['absurdly long', `[1000000000,${RECORDED_COLUMNS}]`],
  ])('that is %s is damaged', (_, json) => {
    expect(contractError(() => decodeCommands(Buffer.from(HEAD + json))).code).toBe('damagedCommand');
  });
});
