import type { SsoProvider } from '@synod/jobs';
import { clientTooOld, fieldsUnknownTo } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';

/** Version 0.6 knows every other field of a provider, although it names none in its requests. */
const FOR_FIELD = 'SsoProvider.for';

/** Throws `CLIENT_TOO_OLD` if a caller that doesn't know `for` would remove it from a provider that stays. */
export function refuseDroppedFor(
  stored: readonly SsoProvider[],
  replacements: readonly SsoProvider[],
  call: Pick<CallContext, 'metadata'>,
): void {
  if (!fieldsUnknownTo(call, 'SsoProvider').includes(FOR_FIELD)) return;
  const dropped = stored.find(
    (former) =>
      former.for !== undefined && replacements.some((next) => next.for === undefined && isEditOf(next, former)),
  );
  if (dropped !== undefined) throw clientTooOld(`The provider ${dropped.name}`, [FOR_FIELD]);
}

/** An edit may rename a provider, or change its issuer or audience. */
function isEditOf(next: SsoProvider, former: SsoProvider): boolean {
  return next.name === former.name || (next.issuer === former.issuer && next.audience === former.audience);
}
