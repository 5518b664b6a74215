import { WRITE_KINDS } from '@synod/coordinator';

/** The writes that are sent like all others, but can have no effect in this world, each with the reason. */
const WITHOUT_EFFECT: Readonly<Record<string, string>> = {
  AdoptValueStore: 'coordinators have no value store here',
  ReleaseCluster: 'only a group that was restored or recovered is held, and this world keeps its first group',
  RevokeSessions: 'there is no session, because signing in verifies a token outside the virtual time',
};

const UNARY_WRITES = ['submitJob', 'submitJobs', ...Object.keys(WRITE_KINDS)].map(
  (rpc) => `${rpc.charAt(0).toUpperCase()}${rpc.slice(1)}`,
);
const WITH_EFFECT = [...UNARY_WRITES, 'SubmitStream'].filter((method) => !(method in WITHOUT_EFFECT));

export const MUST_REACH: Readonly<Record<string, string>> = {
  ...Object.fromEntries(WITH_EFFECT.map((method) => [`tookEffect ${method}`, `a call of ${method} took effect`])),
  ...Object.fromEntries(
    UNARY_WRITES.map((method) => [`deliveredLate ${method}`, `a try of ${method} arrived after its client gave it up`]),
  ),
  'lateCopy writeSuperseded afterEffect': 'a late copy was refused, because another try had taken effect',
  'lateCopy writeSuperseded afterRefusal': 'a late copy was refused, because a later try had fenced it',
  'lateCopy writeExpired afterEffect': 'a late copy was refused after its write’s effect had been forgotten',
  'lateCopy writeExpired afterRefusal': 'a late copy was refused after its write’s fence had been forgotten',
  fenceBeforeAnswer: 'a retry without an effect fenced the earlier tries',
  repeatAnsweredFromTable: 'a repeat got the answer of the try that had taken effect',
  'outcomeUnknown WRITE_EXPIRED': 'a retry came so late that an earlier try may have been forgotten',
  restoredFromImage: 'a coordinator restored its state from a checkpoint',
};
