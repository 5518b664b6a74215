import { fullQuotaIn, smallQuotaIn } from './quota-line.js';

function exceeded(requested: string, limited: string): string {
  return `Forbidden: pods "p" is forbidden: exceeded quota: team, requested: ${requested}, used: ${limited}, limited: ${limited}`;
}

describe("a quota's refusal", () => {
  it.each([
    exceeded('pods=1', 'pods=1'),
    exceeded('count/secrets=1', 'count/secrets=1k'),
    exceeded('limits.cpu=1100m,requests.memory=1000Mi', 'limits.cpu=2,requests.memory=1Gi'),
    'Forbidden: pods "p" is forbidden: status unknown for quota: team, resources: pods',
  ])('is a reason to wait: %s', (refusal) => {
    expect([fullQuotaIn(refusal), smallQuotaIn(refusal)]).toEqual(['team', undefined]);
  });

  it.each([
    exceeded('pods=1', 'pods=0'),
    exceeded('pods=1,requests.cpu=1100m', 'pods=1,requests.cpu=1'),
    exceeded('requests.memory=1Gi', 'requests.memory=1G'),
  ])('is no reason to wait if the pod exceeds the whole quota: %s', (refusal) => {
    expect([fullQuotaIn(refusal), smallQuotaIn(refusal)]).toEqual([undefined, 'team']);
  });

  it('is no reason to wait if the pod lacks a limit that the quota demands', () => {
    expect(fullQuotaIn('pods "p" is forbidden: failed quota: team: must specify limits.cpu')).toBeUndefined();
  });
});
