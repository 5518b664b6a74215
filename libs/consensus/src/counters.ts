/** Events counted since the replica started. Used for metrics, and by the simulator to check that rare cases occur. */
export interface ReplicaCounters {
  droppedWrongVersion: number;
  droppedWrongCluster: number;
  droppedWrongGroup: number;
  droppedWrongAddressee: number;
  droppedNotMember: number;
  /**
   * The number of messages dropped because the sender has a different data directory than the one recorded for its node
   * id. Such a sender may have lost its data (invariant I10).
   */
  droppedStorageIdConflict: number;
  /**
   * The number of `rejected` replies that this replica sent. Such a reply goes to a node whose data directory (storage
   * id) differs from the one recorded for its node id.
   */
  rejectedStrangers: number;
  /**
   * The number of messages dropped because this replica had not yet saved the sender's storage id to disk. A storage id
   * identifies a node's data directory.
   */
  droppedUnidentified: number;
  /**
   * The number of messages from a leader or candidate that were dropped because the ballot in the message belongs to a
   * node other than the sender.
   */
  droppedForeignBallot: number;
  /**
   * The number of entries in `accept` messages that this replica ignored because it was lagging. Either the entry's
   * slot was too far beyond the last slot known to be chosen, or the unapplied entries took too much memory. The
   * replica must first fetch the entries that it lacks.
   */
  droppedBeyondHorizon: number;
  droppedOverloaded: number;
  /**
   * How often this replica increased the duration of an election round, because peers took longer than one round to
   * reply.
   */
  roundsLengthened: number;
  elections: number;
  leaderships: number;
  /** Times that this replica lost leadership. */
  depositions: number;
  /**
   * How often a peer refused a message from this replica while this replica was leader, because the peer had already
   * promised a higher ballot.
   */
  deposedRefusals: number;
  gaveWayUnhealthy: number;
  /**
   * How often this node found that its wall clock had moved more than `maxClockSkewMs` away from the median of the
   * members' clocks.
   */
  clockUnfit: number;
  /** The number of Paxos `prepare` and `accept` messages that this replica didn't answer because its disk was full. */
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
   * The number of log entries that this replica, as a new leader, proposed again although only a minority of the
   * members reported having accepted them (in Paxos phase 1).
   */
  minorityValuesRecovered: number;
  /**
   * How often this replica's bid for leadership (Paxos phase 1) had to wait, because too many members had a damaged log
   * record for the same slot.
   */
  phase1BlockedByUnknown: number;
  /**
   * How often this replica became leader although it lacked log entries that one of the members who voted for it had
   * already deleted.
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
  /** How often this replica needed a snapshot, because its peers had already deleted the log entries that it lacked. */
  snapshotsNeeded: number;
  snapshotsFetched: number;
  snapshotsFailed: number;
  snapshotsInstalled: number;
  snapshotsDiscarded: number;
  slotsTrimmed: number;
  /**
   * How often this replica was asked to delete log entries that its checkpoint doesn't include yet. Each time, it
   * deleted only the entries that the checkpoint includes (invariant I7).
   */
  trimsClamped: number;
  /**
   * How often a read of the log for a lagging peer came too late: by the time the read finished, this replica had
   * deleted the first requested slot from its log.
   */
  loadsPassedByTrim: number;
  recordsRepaired: number;
  /**
   * The number of damaged log records that this replica gave up repairing, because every peer had already deleted its
   * copy of the record.
   */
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
