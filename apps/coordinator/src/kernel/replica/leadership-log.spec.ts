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
const STANDING: Leadership = { role: 'candidate', ballot: ballot(1), leader: undefined, serving: false };

function told(before: Leadership | undefined, now: Leadership, unfitReason = ''): string {
  const lines: string[] = [];
  const take = (fields: object, message: string) => lines.push(`${message} ${JSON.stringify(fields)}`);
  logLeadership({ ...quiet, info: take, warn: take }, before, now, unfitReason);
  return lines.join('\n');
}

describe('the log of leadership', () => {
  it('says why a leader leads no longer', () => {
    expect(told(LEADING, following('c2'))).toMatch(/no longer leads .*"another one stood","leader":"c2"/);
    expect(told(LEADING, following(undefined), 'disk')).toMatch(/no longer leads .*"disk"/);
    expect(told(LEADING, following(undefined))).toMatch(/no longer leads .*no quorum/);
  });

  it('tells of candidates, leaders and whom others follow, once each', () => {
    expect(told(following('c2'), STANDING)).toMatch(/stands .*"lost":"c2"/);
    expect(told(STANDING, { ...LEADING, serving: false })).toBe('');
    expect(told({ ...LEADING, serving: false }, LEADING)).toMatch(/coordinator leads/);
    expect(told(undefined, following('c2'))).toMatch(/follows .*"c2"/);
    expect(told(following('c2'), following('c2'))).toBe('');
  });
});
