import type { StoredReply } from '../../model/commands/replies.js';
import type { SetSso } from '../../model/commands/sso-commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import { servesUsers, ssoRule } from '../../model/records/cluster/sso.js';
import type { SsoProvider, SsoProviderRecord, SsoRule } from '../../model/records/cluster/sso.js';
import { endSessions } from './sessions.js';

/** Replaces the providers, and ends the sessions whose rule has not kept its id, or that began in a way now excluded. */
export function setSso(state: JobsState, command: SetSso): StoredReply {
  const before = state.access.sso;
  let { lastRuleId } = before;
  const providers = command.providers.map((provider) => {
    const former = before.providers.find((other) => isSameProvider(other, provider));
    const ruleIds = provider.rules.map((rule, index) => {
      const keptId = former && keptRuleId(former, rule, provider.rules.slice(0, index));
      return keptId ?? (lastRuleId += 1);
    });
    return { ...provider, ruleIds };
  });
  state.access.setSso({ providers, lastRuleId });

  const byRuleId = new Map(providers.flatMap((provider) => provider.ruleIds.map((ruleId) => [ruleId, provider])));
  const undisturbed = new Set(providers.flatMap((provider) => unchangedFirstRuleIds(before.providers, provider)));
  const outdated = state.access.sessions().filter((session) => {
    // Such a session was checked against the rights of the earlier rules too.
    if (session.signIn?.hadUnknownClaim && !undisturbed.has(session.signIn.ruleId)) return true;
    const provider = byRuleId.get(session.signIn?.ruleId ?? 0);
    return provider === undefined || !servesUsers(provider, session.for);
  });
  return endSessions(state, outdated);
}

/** Returns the ids of a provider's rules up to the first one that has changed or moved. */
function unchangedFirstRuleIds(before: readonly SsoProviderRecord[], provider: SsoProviderRecord): readonly number[] {
  const former = before.find((other) => isSameProvider(other, provider));
  const firstChange = provider.ruleIds.findIndex((ruleId, index) => ruleId !== former?.ruleIds[index]);
  return firstChange < 0 ? provider.ruleIds : provider.ruleIds.slice(0, firstChange);
}

/** How the provider is reached and where its keys come from don't change what its rules decide. */
function isSameProvider(left: SsoProvider, right: SsoProvider): boolean {
  return left.name === right.name && left.issuer === right.issuer && left.audience === right.audience;
}

/**
 * Returns the former id of a rule, if the rule would still decide each of its sessions. A session doesn't keep its
 * claims. All that is known about it is that it has matched this rule, and none of the rules that stood before it.
 */
function keptRuleId(former: SsoProviderRecord, rule: SsoRule, earlierRules: readonly SsoRule[]): number | undefined {
  const index = former.rules.findIndex((other) => ssoRule.equal(other, rule));
  if (index < 0) return undefined;
  const unmatched = former.rules.slice(0, index);
  const isUnmatched = ({ claims }: SsoRule) =>
    unmatched.some((other) => ssoRule.fields.claims.equal(other.claims, claims));
  return earlierRules.every(isUnmatched) ? former.ruleIds[index] : undefined;
}
