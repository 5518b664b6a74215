import type { Clock, Logger, Random, Timers } from '@synod/base';
import type { Ballot, NodeId, ReplicaStatus } from '@synod/consensus';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { LogIdentity } from '@synod/storage';
import type { ProposeOptions } from './commands/gateway-options.js';
import type { BatchAmender } from './commands/leader-proposals.js';
import type { Component } from './components/component.js';
import type { DeletionPurger } from './deletions/deletion-purger.js';
import type { History } from './history/history.js';
import type { LeaderLink } from './leadership/leader-link.js';
import type { ReadGate } from './leadership/read-gate.js';
import type { OwnStatus } from './member-status.js';
import type { Roster } from './members/roster.js';
import type { MemoryCheck } from './memory/memory-check.js';
import type { ProcessMemory } from './memory/process-memory.js';
import type { VoterLimits } from './memory/voter-limits.js';
import type { WorkingMemory } from './memory/working-memory.js';
import type { Pacing } from './pacing.js';
import type { Leadership } from './replica/replica-host.js';
import type { Replication } from './replica/replication.js';
import type { CatchUp } from './snapshots/catch-up.js';
import type { SnapshotSource } from './snapshots/snapshot-source.js';
import type { JobChanges } from './state/job-changes.js';
import type { FindJob } from './state/job-lookup.js';
import type { AppliedListener, ReplacedListener } from './state/replicated-state.js';
import type { SteadyClock } from './time/steady-clock.js';

/** This coordinator's view of the group's leadership. */
export interface KernelLeadership {
  /**
   * True while this coordinator leads, has applied all entries from earlier leaders, and has reached
   * `MIN_SERVING_LEVEL`.
   */
  readonly serving: boolean;
  /** The id of the current leader. Undefined while no leader is known. */
  readonly leader: NodeId | undefined;
  /** The stream that connects this coordinator to the leader while this coordinator is a follower. */
  readonly link: Pick<LeaderLink, 'isUp' | 'relayHeartbeats' | 'workersHeard'>;
  /** The listener is called at each change of leadership, and when the state reaches `MIN_SERVING_LEVEL`. */
  onChange(listener: (leadership: Leadership) => void): void;
  /** Resolves at the next change of leadership, or after a short timeout. */
  nextChange(): Promise<void>;
  /**
   * Checks that this coordinator is still the leader. Resolves once a quorum has confirmed that in reply to messages
   * sent after this call. Rejects on a follower.
   */
  confirm(): Promise<unknown>;
  /**
   * Like `confirm`, but resolves with the leader's Paxos ballot. Rejects if the ballot changes before the confirmation
   * arrives.
   */
  confirmBallot(): Promise<Ballot>;
}

/** The core services that features use: the replicated state, ways to change and read it, and the group's status. */
export interface Kernel {
  readonly identity: LogIdentity;
  /** A number that increases each time this coordinator starts. */
  readonly incarnation: number;
  /**
   * The feature that this kernel was given to. An error in one of its listeners, timers, leader tasks or hooks degrades
   * this component, and the replica continues. The feature reports here the errors that it catches itself.
   */
  readonly component: Component;

  /** The applied state. It may lag behind the leader: await `reads.pass()` first for a linearizable read. */
  readonly view: JobsView;
  readonly reads: Pick<ReadGate, 'pass'>;
  /** The store of finished jobs, which are moved there from the replicated state. */
  readonly history: History;
  /** Says which jobs are deleted, and tells a feature when to remove what it has stored about them. */
  readonly deletions: Pick<DeletionPurger, 'covers' | 'onPurge' | 'purged'>;
  /**
   * Finds a job in the replicated state or in the history of finished jobs. While this coordinator's history is
   * incomplete, it also asks the other coordinators.
   */
  readonly findJob: FindJob;
  /**
   * True while this coordinator's job history is incomplete, and the missing jobs are being fetched from other
   * coordinators.
   */
  hasHistoryGap(): boolean;

  /**
   * Proposes a command to whichever member leads, and resolves when this replica has applied it. Commands and reads wait
   * until the state has reached `MIN_SERVING_LEVEL`, so only the listeners below ever see a lower level.
   */
  readonly propose: (command: Command, options?: ProposeOptions) => Promise<CommandReply>;
  /** Proposes a command only if this coordinator is the leader. Unlike `propose`, it never forwards or retries. */
  readonly proposeAsLeader: (command: Command) => Promise<CommandReply>;
  /** Sends the commands that were proposed with `mayWait` and are still waiting. It is cheap if there are none. */
  sendWaitingCommands(): void;
  /** Lets a feature amend the commands that this coordinator puts into the log as the leader, whoever sent them. */
  amendProposals(amend: BatchAmender): void;

  /**
   * Registers a listener for applied log entries. Listeners run synchronously, in the order in which they were added.
   */
  readonly onApplied: (listener: AppliedListener) => void;
  /**
   * Registers a listener that is called when the feature has missed entries: after the state was replaced, or after the
   * feature's `onApplied` listener has thrown. The feature must then discard what it has derived from earlier entries.
   */
  readonly onReplaced: (listener: ReplacedListener) => void;
  /** Lets a caller wait for the next change of one job. */
  readonly jobChanges: JobChanges;

  /** The memory that this coordinator may use. */
  readonly memory: ProcessMemory;
  /** What the voters' memory allows the state to take. */
  readonly memoryLimits: VoterLimits;
  /** Tells in advance whether `propose` would refuse a command for lack of memory. */
  readonly memoryCheck: Pick<MemoryCheck, 'check'>;
  readonly workingMemory: WorkingMemory;

  readonly members: Roster;
  readonly leadership: KernelLeadership;
  /** The status of this coordinator, including what the features report. */
  status(): OwnStatus;
  /** The replica's view of the log and its peers. Undefined until the replica has started. */
  replicaStatus(): ReplicaStatus | undefined;

  /** This member's clock, which holds back large jumps of the host's clock. Prune by age only with `clock.aging`. */
  readonly clock: Pick<SteadyClock, keyof Clock | 'aging' | 'hostMs' | 'majorityMs' | 'mayPruneByAge'>;
  /** Returns the time by which the cluster decides what is due. A follower can only estimate it. */
  clusterTimeMs(): number;
  /** The clock that provides the timestamps of log entries. The leader also uses it to decide which work is due. */
  readonly stampClock: Clock;
  readonly timers: Timers;
  /** For jitter and other choices. The simulator seeds it, so don't use it for secrets. */
  readonly random: Random;
  /** Makes long computations pause for more urgent work. */
  readonly pacing: Pacing;
  readonly logger: Logger;
}

/** Low-level access to the consensus replica, for the few features that need it: `peers`, `cluster` and `backup`. */
export interface KernelInternals {
  readonly replication: Replication;
  readonly catchUp: CatchUp;
  readonly snapshots: SnapshotSource;
}
