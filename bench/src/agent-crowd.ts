import { HEARTBEAT_INTERVAL_MS, ThinAgent } from './thin-agent.js';

/** The request that {@link AgentProcess} sends to a process of simulated agents. */
export type CrowdRequest = { readonly ask: 'disconnections' };

/** The messages that a process of simulated agents sends to its parent. */
export type CrowdMessage =
  | { readonly ready: number }
  /** The workers whose session broke since the previous request, each with the reason. */
  | { readonly disconnections: readonly (readonly [workerId: string, why: string])[] };

/** How many sessions are opened concurrently. */
const OPENED_AT_ONCE = 25;
/** The interval of the one timer that all agents share. Each tick lets the next group of agents send heartbeats. */
const TURN_MS = 20;

/**
 * A process that simulates many worker agents, each with its own connections. Each agent offers one job handler, named
 * `hold`, whose jobs never finish. Usage: `node agent-crowd.cjs ADDRESSES PREFIX COUNT CAPACITY LOST_AFTER_MS`.
 */
async function main(): Promise<void> {
  const [addresses = '', prefix = '', count = '', capacity = '', lostAfterMs = ''] = process.argv.slice(2);
  const workerIds = Array.from({ length: Number(count) }, (_value, index) => `${prefix}${String(index + 1)}`);
  const agents = workerIds.map(
    (workerId, number) =>
      new ThinAgent({
        addresses: addresses.split(','),
        number,
        workerId,
        capacity: Number(capacity),
        lostAfterMs: Number(lostAfterMs),
      }),
  );
  beatInTurns(agents);
  for (let from = 0; from < agents.length; from += OPENED_AT_ONCE) {
    await Promise.all(agents.slice(from, from + OPENED_AT_ONCE).map((agent) => agent.start()));
  }
  const sendToParent = (message: CrowdMessage): void => void process.send?.(message);
  const disconnections = (): [string, string][] => {
    const broken = agents.filter(({ brokenBy }) => brokenBy !== '');
    const reasons = broken.map(({ workerId, brokenBy }): [string, string] => [workerId, brokenBy]);
    for (const agent of broken) agent.brokenBy = '';
    return reasons;
  };
  disconnections();
  process.on('message', () => sendToParent({ disconnections: disconnections() }));
  process.once('disconnect', () => process.exit(0));
  sendToParent({ ready: agents.length });
}

/**
 * Spreads the agents' heartbeats evenly over the heartbeat interval. If the timer fires late, it also sends the
 * heartbeats that were missed.
 */
function beatInTurns(agents: readonly ThinAgent[]): void {
  const startedAtMs = performance.now();
  let sent = 0;
  setInterval(() => {
    const due = Math.floor(((performance.now() - startedAtMs) * agents.length) / HEARTBEAT_INTERVAL_MS);
    // If this process stalled and many heartbeats are overdue, skip all but one per agent.
    sent = Math.max(sent, due - agents.length);
    for (; sent < due; sent += 1) agents[sent % agents.length]?.tick();
  }, TURN_MS);
}

void main();
