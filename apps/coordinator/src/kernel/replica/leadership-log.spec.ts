import { ballot, quiet } from '../../testing/basics.spec-support.js';
import { logLeadership } from './leadership-log.js';
import type { Leadership } from './replica-host.js';

const following = (leader: string | undefined): Leadership => ({
  role: 'follower',
  ballot: ballot(2),
  leader,
  serving: false,
});
const LEADING: Leadership = { role: 'leader', ballot: ballot(1), leader: 'c1', serving: true };
const CANDIDATE: Leadership = { role: 'candidate', ballot: ballot(1), leader: undefined, serving: false };

function logged(before: Leadership | undefined, now: Leadership, unfitReason = ''): string {
  const lines: string[] = [];
  const take = (fields: object, message: string) => lines.push(`${message} ${JSON.stringify(fields)}`);
  logLeadership({ ...quiet, info: take, warn: take }, before, now, unfitReason);
  return lines.join('\n');
}

describe('leadership log', () => {
  it('logs why a leader stepped down', () => {
    expect(logged(LEADING, following('c2'))).toMatch(
      /no longer leads .*"another member started an election","leader":"c2"/,
    );
    expect(logged(LEADING, following(undefined), 'disk')).toMatch(/no longer leads .*"disk"/);
    expect(logged(LEADING, following(undefined))).toMatch(/no longer leads .*no quorum/);
  });

  it('logs becoming a candidate, a leader or a follower once each', () => {
    expect(logged(following('c2'), CANDIDATE)).toMatch(/starts an election .*"lost":"c2"/);
    expect(logged(CANDIDATE, { ...LEADING, serving: false })).toBe('');
    expect(logged({ ...LEADING, serving: false }, LEADING)).toMatch(/coordinator leads/);
    expect(logged(undefined, following('c2'))).toMatch(/follows .*"c2"/);
    expect(logged(following('c2'), following('c2'))).toBe('');
  });
});
