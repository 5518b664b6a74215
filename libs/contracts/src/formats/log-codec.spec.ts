import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import type { CommandEnvelope, JobSpec, SubmitJobs } from '@synod/jobs';
import { COMMAND_TYPES } from '@synod/jobs';
import { anyEnvelope, anySpec, contractError } from '../contracts.spec-support.js';
import { GOLDEN_CHILD_JOB_COMMANDS } from './golden/golden-child-jobs.spec-support.js';
import { GOLDEN_COMMANDS } from './golden/golden.spec-support.js';
import type { GoldenCommand } from './golden/golden.spec-support.js';
import { GOLDEN_LEVEL_2_COMMANDS } from './golden/golden-level-2.spec-support.js';
import { GOLDEN_LEVEL_3_COMMANDS } from './golden/golden-level-3.spec-support.js';
import { GOLDEN_LEVEL_5_COMMANDS } from './golden/golden-level-5.spec-support.js';
import { GOLDEN_LEVEL_7_COMMANDS } from './golden/golden-level-7.spec-support.js';
import { GOLDEN_NOTIFICATION_COMMANDS } from './golden/golden-notifications.spec-support.js';
import { GOLDEN_SCHEDULE_COMMANDS } from './golden/golden-schedules.spec-support.js';
import { GOLDEN_JOURNAL_COMMANDS, GOLDEN_JOURNAL_V2_COMMANDS } from './golden/golden-journals.spec-support.js';
import { GOLDEN_REPAIR_COMMANDS } from './golden/golden-repairs.spec-support.js';
import { GOLDEN_SECRET_COMMANDS } from './golden/golden-secrets.spec-support.js';
import { GOLDEN_ROUND_COMMANDS, GOLDEN_SIGNAL_COMMANDS } from './golden/golden-signals.spec-support.js';
import { GOLDEN_STAGING_COMMANDS } from './golden/golden-staging.spec-support.js';
import { GOLDEN_BUNDLE_COMMANDS } from './golden/golden-bundles.spec-support.js';
import { GOLDEN_REFILL_COMMANDS } from './golden/golden-refills.spec-support.js';
import { GOLDEN_REFUSED_DELIVERY_COMMANDS, GOLDEN_WEBHOOK_COMMANDS } from './golden/golden-webhooks.spec-support.js';
import { GOLDEN_BACKLOG_COMMANDS } from './golden/golden-backlog.spec-support.js';
import { GOLDEN_CLUSTER_TIME_COMMANDS } from './golden/golden-cluster-time.spec-support.js';
import { GOLDEN_DELETION_COMMANDS } from './golden/golden-deletions.spec-support.js';
import { GOLDEN_WORKDAYS_COMMANDS } from './golden/golden-workdays.spec-support.js';
import { GOLDEN_WORKER_HOLD_COMMANDS } from './golden/golden-worker-holds.spec-support.js';
import {
  decodeCommand,
  decodeCommands,
  encodeCommand,
  encodeCommands,
  mayBeReports,
  mayBeSubmission,
  stampCommand,
} from '../index.js';
import { GOLDEN_VALUE_REF_COMMANDS } from './golden/golden-value-refs.spec-support.js';
import { GOLDEN_POD_COMMANDS } from './golden/golden-pods.spec-support.js';
import { GOLDEN_SSO_COMMANDS } from './golden/golden-sso.spec-support.js';
import { GOLDEN_VALUE_STORE_COMMANDS } from './golden/golden-value-store.spec-support.js';
import { GOLDEN_NESTING_COMMANDS } from './golden/golden-nesting.spec-support.js';
import { GOLDEN_SELECT_COMMANDS } from './golden/golden-selects.spec-support.js';
import { GOLDEN_LIMIT_COMMANDS } from './golden/golden-limits.spec-support.js';
import { GOLDEN_QUEUE_KEY_COMMANDS } from './golden/golden-queue-keys.spec-support.js';
import { GOLDEN_WRITE_COMMANDS } from './golden/golden-writes.spec-support.js';

const bytesOf = (json: unknown, prefix = '\u00010001763800000000') => Buffer.from(prefix + JSON.stringify(json));
const GOLDEN = [
  ...GOLDEN_COMMANDS,
  ...GOLDEN_LEVEL_2_COMMANDS,
  ...GOLDEN_LEVEL_3_COMMANDS,
  ...GOLDEN_SCHEDULE_COMMANDS,
  ...GOLDEN_LEVEL_5_COMMANDS,
  ...GOLDEN_LEVEL_7_COMMANDS,
  ...GOLDEN_NOTIFICATION_COMMANDS,
  ...GOLDEN_CHILD_JOB_COMMANDS,
  ...GOLDEN_STAGING_COMMANDS,
  ...GOLDEN_WORKDAYS_COMMANDS,
  ...GOLDEN_BUNDLE_COMMANDS,
  ...GOLDEN_WEBHOOK_COMMANDS,
  ...GOLDEN_SIGNAL_COMMANDS,
  ...GOLDEN_WORKER_HOLD_COMMANDS,
  ...GOLDEN_BACKLOG_COMMANDS,
  ...GOLDEN_DELETION_COMMANDS,
  ...GOLDEN_REFUSED_DELIVERY_COMMANDS,
  ...GOLDEN_SECRET_COMMANDS,
  ...GOLDEN_JOURNAL_COMMANDS,
  ...GOLDEN_CLUSTER_TIME_COMMANDS,
  ...GOLDEN_JOURNAL_V2_COMMANDS,
  ...GOLDEN_VALUE_STORE_COMMANDS,
  ...GOLDEN_VALUE_REF_COMMANDS,
  ...GOLDEN_REPAIR_COMMANDS,
  ...GOLDEN_ROUND_COMMANDS,
  ...GOLDEN_REFILL_COMMANDS,
  ...GOLDEN_SSO_COMMANDS,
  ...GOLDEN_POD_COMMANDS,
  ...GOLDEN_WRITE_COMMANDS,
  ...GOLDEN_QUEUE_KEY_COMMANDS,
  ...GOLDEN_NESTING_COMMANDS,
  ...GOLDEN_SELECT_COMMANDS,
  ...GOLDEN_LIMIT_COMMANDS,
];
/**
 * The expected output of `encodeCommand` for each sample command, one per line. Comparing with it detects accidental
 * changes to the log format.
 */
const RECORDED = readFileSync(join(__dirname, '../..', 'testdata', 'commands.txt'), 'utf8')
  .trimEnd()
  .split('\n');
const [first] = GOLDEN_COMMANDS as [(typeof GOLDEN_COMMANDS)[number]];

describe('a command in the log', () => {
  it('is the same when it is read again, unset fields included', () => {
    fc.assert(
      fc.property(anyEnvelope, (envelope) => {
        expect(decodeCommand(encodeCommand(envelope))).toStrictEqual(envelope);
      }),
    );
  });

  it('is read from the middle of a larger buffer', () => {
    const bytes = encodeCommand(first.envelope);
    const large = Buffer.concat([Buffer.from('noise'), bytes, Buffer.from('noise')]);
    expect(decodeCommand(new Uint8Array(large).subarray(5, 5 + bytes.length))).toEqual(first.envelope);
  });

  it('lies in the log byte for byte as it was when the format began', () => {
    expect(GOLDEN.map(({ envelope }) => Buffer.from(encodeCommand(envelope)).toString('utf8'))).toEqual(RECORDED);
    expect(RECORDED.map((text) => decodeCommand(Buffer.from(text)))).toStrictEqual(GOLDEN.map((it) => it.envelope));
  });

  it('has where its jobs come from behind all that was there before', () => {
    const source = { submitter: 'anna@web1', file: '/srv/jobs.yaml' };
    const body = { type: 'submitJobs', specs: [], idempotencyKey: 'k', source } as const;
    const bytes = encodeCommand({ ...first.envelope, body });
    expect(Buffer.from(bytes).toString('utf8')).toContain(
      '["submitJobs",[0,[[0],0],["k"],0,[[["anna@web1"],["/srv/jobs.yaml"]]]]]',
    );
    expect(decodeCommand(bytes).body).toStrictEqual(body);
  });

  it('has who asked for it at its end', () => {
    const envelope = { ...first.envelope, caller: { address: '::1', tokenId: 'a1', trusted: false } };
    const bytes = encodeCommand(envelope);
    expect(Buffer.from(bytes).toString('utf8').endsWith(',[[["::1"],["a1"],[false]]]]')).toBe(true);
    expect(decodeCommand(bytes)).toStrictEqual(envelope);
  });

  it('has the try of its write behind its caller', () => {
    const execution = { executionId: 'c1 3 1', requestHash: 'r', answer: '{}' };
    const envelope = { ...first.envelope, write: { stamp: 7, tryNumber: 2, idHash: 'i', execution } };
    const bytes = encodeCommand(envelope);
    expect(Buffer.from(bytes).toString('utf8')).toContain(',0,[[[7],[[2]],[["i"]],[[["c1 3 1"],["r"],[["{}"]]]]]]]');
    expect(decodeCommand(bytes)).toStrictEqual(envelope);
  });

  it('of the first release is read as it was meant', () => {
    for (const { envelope, text } of GOLDEN) {
      expect(decodeCommand(Buffer.from(`\u0001${text}`))).toEqual(envelope);
    }
  });

  it('has a golden vector for each type', () => {
    const types = new Set(GOLDEN.map(({ envelope }) => envelope.body.type));
    expect([...types].sort()).toEqual([...COMMAND_TYPES].sort());
  });

  it('takes little room where its jobs are alike', () => {
    const { envelope } = GOLDEN.find((it) => it.envelope.body.type === 'submitJobs') as GoldenCommand;
    const [spec] = (envelope.body as SubmitJobs).specs as [JobSpec];
    const sizeOf = (count: number) => {
      const specs = Array.from({ length: count }, () => ({ ...spec }));
      return encodeCommand({ ...envelope, body: { type: 'submitJobs', specs, idempotencyKey: '' } }).length;
    };
    expect(sizeOf(1_000) - sizeOf(1)).toBeLessThan(10);
  });

  it.each<[string, Uint8Array]>([
    ['a type of the future', bytesOf({ ...first.envelope, body: { type: 'splitGroup' } })],
    ['a type named like a property of objects', bytesOf({ ...first.envelope, body: { type: 'constructor' } })],
    ['a version of the future', bytesOf({ ...first.envelope, version: 2 })],
    ['a format of the future', bytesOf(first.envelope, '\u00090001763800000000')],
  ])('of %s is unknown: the replica must stop', (_, bytes) => {
    expect(contractError(() => decodeCommand(bytes)).code).toBe('unknownCommand');
  });

  it.each<[string, Uint8Array]>([
    ['nothing', new Uint8Array(0)],
    ['zeros', new Uint8Array(100)],
    ['half a command', encodeCommand(first.envelope).subarray(0, 40)],
    ['no object', bytesOf([1])],
    ['a list of nothing', bytesOf([], '\u00020001763800000000')],
    ['without its columns', bytesOf([[0], [1], [''], [''], [], ['submitJobs']], '\u00020001763800000000')],
    ['null', bytesOf(null)],
    ['no body', bytesOf({ ...first.envelope, body: undefined })],
    ['a body without type', bytesOf({ ...first.envelope, body: {} })],
    ['no origin', bytesOf({ ...first.envelope, origin: null })],
    ['with a stamp that is no number', bytesOf(first.envelope, '\u0001000176380000000x')],
    ['with a stamp that starts with a space', bytesOf(first.envelope, '\u0001 001763800000000')],
    ['with a stamp of exactly 2^53', bytesOf(first.envelope, '\u00019007199254740992')],
    ['with a stamp beyond 2^53', bytesOf(first.envelope, '\u00019999999999999999')],
  ])('that is %s is damaged', (_, bytes) => {
    expect(contractError(() => decodeCommand(bytes)).code).toBe('damagedCommand');
  });

  it('is damaged or unknown, never anything else, whatever the bytes are', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        expect(['damagedCommand', 'unknownCommand']).toContain(contractError(() => decodeCommand(bytes)).code);
      }),
    );
  });

  it('is recognized as a submission without being decoded', () => {
    fc.assert(
      fc.property(anyEnvelope, (envelope) => {
        expect(mayBeSubmission(encodeCommand(envelope))).toBe(envelope.body.type === 'submitJobs');
        expect(mayBeReports(encodeCommand(envelope))).toBe(envelope.body.type === 'reportAttempts');
      }),
    );
  });

  it('can be given a new timestamp without changing the original bytes', () => {
    fc.assert(
      fc.property(anyEnvelope, fc.nat({ max: Number.MAX_SAFE_INTEGER }), (envelope, stampMs) => {
        const bytes = encodeCommand(envelope);
        expect(decodeCommand(stampCommand(bytes, stampMs))).toStrictEqual({ ...envelope, stampMs });
        expect(decodeCommand(bytes)).toStrictEqual(envelope);
      }),
    );
  });

  it('whose text would exceed the longest string is refused like any other that is too large', () => {
    const reason = 'x'.repeat(1e6);
    const attempts = Array.from({ length: 1_000 }, (_, at) => ({
      jobId: at === 0 ? '' : reason,
      attempt: 1,
      fencingToken: { generation: 0, counter: 1 },
    }));
    const envelope: CommandEnvelope = { ...first.envelope, body: { type: 'loseAttempts', attempts, reason: '' } };
    expect(contractError(() => encodeCommand(envelope)).code).toBe('commandTooLarge');
  });

  it('larger than a log entry is refused', () => {
    const reason = 'x'.repeat(4 * 1024 * 1024);
    const envelope: CommandEnvelope = { ...first.envelope, body: { type: 'cancelJob', jobId: 'j', reason } };
    expect(contractError(() => encodeCommand(envelope)).facts).toMatchObject({
      code: 'commandTooLarge',
      limitBytes: 4_194_304,
    });
  });
});

describe('joined commands in the log', () => {
  const anySubmission = fc
    .tuple(anyEnvelope, anySpec, fc.string())
    .map(([envelope, spec, idempotencyKey]): CommandEnvelope => ({
      ...envelope,
      body: { type: 'submitJobs', specs: [spec], idempotencyKey },
    }));
  const joinedOf = (json: unknown) => bytesOf(json, '\u00030001763800000000');
  const columnsOf = (type: string) => [[0], [1], [''], [''], [['c1'], [1], [7, 8], [7]], [type, [0, [5]]]];

  it('are the same when they are read again, and all get the new timestamp', () => {
    fc.assert(
      fc.property(fc.array(anySubmission, { minLength: 1, maxLength: 4 }), (envelopes) => {
        const stamped = envelopes.map((envelope) => ({ ...envelope, stampMs: 5 }));
        expect(decodeCommands(stampCommand(encodeCommands(envelopes), 5))).toStrictEqual(stamped);
      }),
      { numRuns: 40 },
    );
  });

  it('keep the format in which they were first written', () => {
    const envelopes = [7, 8].map((sequence): CommandEnvelope => ({
      groupId: 0,
      version: 1,
      stampMs: 1_763_800_000_000,
      principal: '',
      traceContext: '',
      origin: { nodeId: 'c1', incarnation: 1, sequence, acknowledgedBelow: 7 },
      body: { type: 'setFeatureLevel', level: 5 },
    }));
    expect(Buffer.from(encodeCommands(envelopes)).toString()).toBe(
      joinedOf([2, columnsOf('setFeatureLevel')]).toString(),
    );
  });

  it('stop the replica if their type is unknown', () => {
    expect(contractError(() => decodeCommands(joinedOf([2, columnsOf('splitGroup')]))).code).toBe('unknownCommand');
  });

  it.each<[string, unknown]>([
    ['no list', null],
    ['no columns', [2]],
    ['a wrong count', [3, columnsOf('setFeatureLevel')]],
    ['a huge count', [2 ** 40, columnsOf('setFeatureLevel')]],
  ])('are damaged if they have %s', (_, json) => {
    expect(contractError(() => decodeCommands(joinedOf(json))).code).toBe('damagedCommand');
  });
});
