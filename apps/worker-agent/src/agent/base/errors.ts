import { TypedError } from '@synod/base';

export type AgentFacts =
  /** A newer agent process has registered with this worker id: two agents share the id, or this agent was replaced. */
  | { readonly code: 'incarnationOutdated'; readonly workerId: string }
  /**
   * The guard (the helper process that runs jobs) could not be started, or uses a different protocol version than the
   * agent.
   */
  | { readonly code: 'guardUnusable'; readonly reason: string }
  /** The data directory was used before by an agent with a different worker id. */
  | { readonly code: 'workerIdChanged'; readonly workerId: string; readonly previous: string };

export class AgentError extends TypedError<AgentFacts> {}
