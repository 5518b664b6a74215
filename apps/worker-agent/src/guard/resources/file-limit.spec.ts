import { givenFileLimit, type LimitSources } from './file-limit.js';

/**
 * Creates a fake host. `limits` holds one [soft, hard] pair of open-file limits per process: first for this process,
 * then for its parent, and so on.
 */
function host(limits: readonly (readonly [number, number])[], serviceLimit = ''): LimitSources {
  return {
    limitOf: (pid) => {
      const [soft, hard] = limits[100 - pid] ?? [];
      return soft === undefined ? undefined : { soft: String(soft), hard: String(hard) };
    },
    parentOf: (pid) => (100 - pid < limits.length - 1 ? pid - 1 : 1),
    serviceLimit: () => Promise.resolve(serviceLimit),
  };
}

const RAISED = [4_096, 4_096] as const;

describe('the limit of open files that the host gave', () => {
  test.each([
    ['is that of the shell that started the agent', host([RAISED, RAISED, [1_024, 4_096]]), '1024'],
    ['is the own one when it was set on purpose', host([RAISED, RAISED, [1_024, 500_000]]), undefined],
    ['is what systemd says of the service', host([RAISED, RAISED], '1024'), '1024'],
    ['is the own one when systemd gave all', host([RAISED, RAISED], '4096'), undefined],
    ['is the own one when nobody knows', host([RAISED, RAISED]), undefined],
    ['is the own one when systemd knows none', host([RAISED], 'infinity'), undefined],
  ])('%s', async (_name, sources, expected) => {
    expect(await givenFileLimit(100, sources)).toBe(expected);
  });
});
