import type { ProxySettings } from '@synod/outbound';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { Providers } from './providers.js';
import { signInRpcs } from './sign-in-rpcs.js';
import { ssoRpcs } from './sso-rpcs.js';

export interface SsoOptions {
  readonly propose: ProposeFor;
  readonly proxy: ProxySettings | undefined;
  /** The origins at which this cluster serves its console. */
  readonly consoleOrigins: () => readonly string[];
}

/** Single sign-on: exchanges the tokens of OpenID Connect providers for sessions (ADR 0101). */
export function ssoFeature(kernel: Kernel, { propose, proxy, consoleOrigins }: SsoOptions) {
  const { view, reads, clock, timers } = kernel;
  const modules = { view, reads, propose, clock };
  const providers = new Providers({ clock, timers, proxy });
  const rpcs: ReturnType<typeof ssoRpcs> & ReturnType<typeof signInRpcs> = {
    ...ssoRpcs(modules),
    ...signInRpcs({ ...modules, providers, consoleOrigins }),
  };
  return { rpcs } satisfies Feature;
}
