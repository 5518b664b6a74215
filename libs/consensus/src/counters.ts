/** Events counted since the replica started. Used for metrics, and by the simulator to check that rare cases occur. */
export interface ReplicaCounters {
  droppedWrongVersion: number;
  droppedWrongCluster: number;
  droppedWrongGroup: number;
  droppedWrongAddressee: number;
  droppedNotMember: number;
  /**
   * Messages that were dropped because the sender's node id is known with a different data directory (invariant I10).
   */
  droppedStorageIdConflict: number;
  /** `rejected` replies sent to nodes that used a known node id with a different storage id. */
  rejectedStrangers: number;
  /**
   * Messages that were dropped because this replica hadn't yet saved the sender's storage id (the id of its data
   * directory) to disk.
   */
  droppedUnidentified: number;
  /**
   * Messages from a leader or candidate that were dropped because their ballot belongs to a node other than the sender.
   */
  droppedForeignBallot: number;
  /**
   * `accept` messages that were dropped because their slots were too far beyond the last slot that this replica knows
   * to be chosen. The replica must first fetch the entries that it lacks.
   */
  droppedBeyondHorizon: number;
  droppedOverloaded: number;
  /** Election rounds that were lengthened because replies took longer than a round. */
  roundsLengthened: number;
  elections: number;
  leaderships: number;
  /** Times that this replica lost leadership. */
  depositions: number;
  /** Times that a peer refused this replica, as leader, because its ballot was outdated. */
  deposedRefusals: number;
  gaveWayUnhealthy: number;
  /** Times that this node's wall clock was found to be skewed. */
  clockUnfit: number;
  /** Prepares and accepts left unanswered because the disk was full. */
  diskFullRefusals: number;
  gaveWayNoQuorum: number;
  candidaciesStalled: number;
  /**
   * Times that this replica gave up trying to become leader, because it lacked entries that all peers had trimmed from
   * their logs.
   */
  candidaciesWithoutLog: number;
  holesFilled: number;
  valuesRecovered: number;
  /**
   * Values that a new leader proposed again after finding them in Paxos phase 1, although fewer than a quorum of
   * acceptors reported them.
   */
  minorityValuesRecovered: number;
  /** Times that phase 1 had to wait because too many acceptors had a damaged record for the same slot. */
  phase1BlockedByUnknown: number;
  /**
   * Times that this replica became leader although one of the acceptors had trimmed entries that this replica lacked.
   */
  recoveredWithTrimmedAcceptor: number;
  promisesSent: number;
  promisesChunked: number;
  promisesWhileInstalling: number;
  prepareRefusals: number;
  acceptRefusals: number;
  entriesAccepted: number;
  entriesProposed: number;
  commandsProposed: number;
  slotsApplied: number;
  proposalsRefused: number;
  resends: number;
  followersStalled: number;
  fetchesSent: number;
  fetchesServedFromCache: number;
  fetchesServedFromLog: number;
  entriesFetched: number;
  /** Times that peers no longer had the entries that this replica needed, so that it needed a snapshot. */
  snapshotsNeeded: number;
  snapshotsFetched: number;
  snapshotsFailed: number;
  snapshotsInstalled: number;
  snapshotsDiscarded: number;
  slotsTrimmed: number;
  /**
   * Requests to trim slots that the checkpoint doesn't cover yet. The log was trimmed only up to the checkpoint
   * (invariant I7).
   */
  trimsClamped: number;
  /**
   * Reads of the log for a lagging peer during which the first requested slot was trimmed or replaced by a snapshot.
   */
  loadsPassedByTrim: number;
  recordsRepaired: number;
  /** Damaged log records that can't be repaired, because all peers have already trimmed those slots from their logs. */
  recordsGivenUp: number;
  startsWithLostImage: number;
  startsWithGap: number;
  leadershipTransfers: number;
  transfersTimedOut: number;
  handOversSent: number;
  /** Times that this replica started an election because the leader asked it to take over. */
  handOversTaken: number;
  readsConfirmed: number;
  readsRefused: number;
  confirmRounds: number;
}

export function newCounters(): ReplicaCounters {
  return {
    droppedWrongVersion: 0,
    droppedWrongCluster: 0,
    droppedWrongGroup: 0,
    droppedWrongAddressee: 0,
    droppedNotMember: 0,
    droppedStorageIdConflict: 0,
    rejectedStrangers: 0,
    droppedUnidentified: 0,
    droppedForeignBallot: 0,
    droppedBeyondHorizon: 0,
    droppedOverloaded: 0,
    roundsLengthened: 0,
    elections: 0,
    leaderships: 0,
    depositions: 0,
    deposedRefusals: 0,
    gaveWayUnhealthy: 0,
    clockUnfit: 0,
    diskFullRefusals: 0,
    gaveWayNoQuorum: 0,
    candidaciesStalled: 0,
    candidaciesWithoutLog: 0,
    holesFilled: 0,
    valuesRecovered: 0,
    minorityValuesRecovered: 0,
    phase1BlockedByUnknown: 0,
    recoveredWithTrimmedAcceptor: 0,
    promisesSent: 0,
    promisesChunked: 0,
    promisesWhileInstalling: 0,
    prepareRefusals: 0,
    acceptRefusals: 0,
    entriesAccepted: 0,
    entriesProposed: 0,
    commandsProposed: 0,
    slotsApplied: 0,
    proposalsRefused: 0,
    resends: 0,
    followersStalled: 0,
    fetchesSent: 0,
    fetchesServedFromCache: 0,
    fetchesServedFromLog: 0,
    entriesFetched: 0,
    snapshotsNeeded: 0,
    snapshotsFetched: 0,
    snapshotsFailed: 0,
    snapshotsInstalled: 0,
    snapshotsDiscarded: 0,
    slotsTrimmed: 0,
    trimsClamped: 0,
    loadsPassedByTrim: 0,
    recordsRepaired: 0,
    recordsGivenUp: 0,
    startsWithLostImage: 0,
    startsWithGap: 0,
    leadershipTransfers: 0,
    transfersTimedOut: 0,
    handOversSent: 0,
    handOversTaken: 0,
    readsConfirmed: 0,
    readsRefused: 0,
    confirmRounds: 0,
  };
}
