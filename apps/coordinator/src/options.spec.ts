import { MAX_FEATURE_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import {
  checkAdvertised,
  COORDINATOR_OPTIONS,
  httpAddress,
  initialMembers,
  recovering,
  supportedLevel,
} from './options.js';

const codeOf = (act: () => unknown): string => {
  try {
    act();
    return 'accepted';
  } catch (error) {
    const { code, option } = (error as { facts: { code: string; option?: string } }).facts;
    return `${code} ${option ?? ''}`;
  }
};

describe('options of a coordinator', () => {
  it('by default, the coordinator is a group of one on this host', () => {
    const options = COORDINATOR_OPTIONS.parse([], {});
    expect(options).toMatchObject({ id: 'c1', listen: '127.0.0.1:7401', nodeStore: 'embedded' });
    expect(initialMembers(options.initialMembers, options.id)).toBeUndefined();
  });

  it('--feature-level-max holds a coordinator at the serving level, and is refused below it', () => {
    expect(supportedLevel(COORDINATOR_OPTIONS.parse([], {}))).toBe(MAX_FEATURE_LEVEL);
    expect(supportedLevel({ featureLevelMax: MIN_SERVING_LEVEL })).toBe(MIN_SERVING_LEVEL);
    const tooLow = { featureLevelMax: MIN_SERVING_LEVEL - 1 };
    expect(codeOf(() => supportedLevel(tooLow))).toBe('outOfRange feature-level-max');
  });

  it('members are the same list whatever their order', () => {
    const members = [
      { id: 'c1', address: 'a:1' },
      { id: 'c2', address: 'b:2' },
      { id: 'c3', address: '[::1]:3' },
    ];
    expect(initialMembers(['c3=[::1]:3', 'c1=a:1', ' c2=b:2 '], 'c1')).toEqual(members);
    expect(initialMembers(['c1=a:1', 'c2=b:2', 'c3=[::1]:3'], 'c2')).toEqual(members);
  });

  it.each([
    ['no address', ['c1']],
    ['no port', ['c1=host']],
    ['a port of six digits', ['c1=host:123456']],
    ['an id in capitals', ['C1=host:1']],
    ['an id twice', ['c1=a:1', 'c1=b:1']],
    ['a group without this member', ['c2=a:1']],
  ])('refused: %s', (_what, texts) => {
    expect(codeOf(() => initialMembers(texts, 'c1'))).toBe('invalidCombination initial-members');
  });

  it('a member may advertise loopback only if the whole group is on this host', () => {
    const beyond = [{ id: 'c1', address: '10.0.0.1:7401' }];
    const local = [{ id: 'c1', address: '127.0.0.1:7401' }];
    expect(codeOf(() => checkAdvertised(beyond, '127.0.0.1:7401'))).toBe('invalidCombination advertise');
    expect(codeOf(() => checkAdvertised(beyond, '10.0.0.1:7401'))).toBe('accepted');
    expect(codeOf(() => checkAdvertised(local, '127.0.0.1:7401'))).toBe('accepted');
  });

  it('--survivor needs --recover, and may be repeated', () => {
    const of = (...words: readonly string[]) => recovering(COORDINATOR_OPTIONS.parse([...words], {}));
    expect(of()).toBeUndefined();
    expect(of('--recover', '--survivor', 'a', '--survivor', 'b')).toEqual({ survivors: ['a', 'b'], acceptLoss: false });
    expect(codeOf(() => of('--survivor', 'a'))).toBe('invalidCombination recover');
    expect(codeOf(() => of('--accept-loss'))).toBe('invalidCombination recover');
  });

  it('HTTP listens next to gRPC, unless it has its own address or is off', () => {
    const at = (listen: string, httpListen?: string) => httpAddress({ listen, httpListen });
    expect(at('127.0.0.1:7401')).toBe('127.0.0.1:7501');
    expect(at('[::1]:7402')).toBe('[::1]:7502');
    expect(at('0.0.0.0:0')).toBe('0.0.0.0:0');
    expect(at('10.0.0.1:7401', '127.0.0.1:80')).toBe('127.0.0.1:80');
    expect(at('127.0.0.1:65535', 'off')).toBeUndefined();
    expect(codeOf(() => at('127.0.0.1:65500'))).toBe('invalidCombination http-listen');
  });
});

it('--help lists at most a dozen flags, and counts the rest', () => {
  const help = COORDINATOR_OPTIONS.help();
  const listed = help.match(/^ {2}--(?!help)/gm) ?? [];
  expect(listed.length).toBeLessThanOrEqual(12);
  expect(help).toContain(`with ${COORDINATOR_OPTIONS.list().length - listed.length} more flags`);
});
