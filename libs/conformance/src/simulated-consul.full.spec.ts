import { ClientRequest } from 'node:http';
import { createConsulNodeStore } from '@synod/discovery';
import type { DiscoveryModules } from '@synod/discovery';
import { silentLogger, systemClock, systemRandom, systemTimers } from '@synod/observability';
import { HANG_LIMIT_MS, STEPPED_TIME } from '@synod/testkit';
import { nodeStoreConformance } from './node-store-conformance.js';
import { SimulatedConsul } from './simulated-consul.js';

jest.useFakeTimers(STEPPED_TIME);

// Disable the Consul client's socket timeouts, which run on real time.
beforeAll(() => {
  jest.spyOn(ClientRequest.prototype, 'setTimeout').mockReturnThis();
});
afterAll(() => {
  jest.restoreAllMocks();
});

for (const version of ['1.8', 'current'] as const) {
  nodeStoreConformance(`simulated consul, ${version}`, async () => {
    const consul = await SimulatedConsul.start(version);
    const warn = jest.fn();
    const logger = { ...silentLogger, warn, child: () => logger };
    const modules: DiscoveryModules = { clock: systemClock, timers: systemTimers, random: systemRandom, logger };
    let wasDisturbed = false;
    return {
      open: () => createConsulNodeStore({ url: consul.url, requestTimeoutMs: HANG_LIMIT_MS, waitMs: 500 }, modules),
      outage: async () => {
        wasDisturbed = true;
        consul.hasLeader = false;
      },
      recover: async () => {
        consul.hasLeader = true;
      },
      forget: async () => {
        wasDisturbed = true;
        consul.wipe();
      },
      dispose: async () => {
        await consul.stop();
        if (!wasDisturbed)
          expect(warn).not.toHaveBeenCalledWith(expect.anything(), expect.stringContaining('reachable'));
      },
    };
  });
}
