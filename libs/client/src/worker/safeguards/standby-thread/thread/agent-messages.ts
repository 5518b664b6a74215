// The messages of agent_service.proto that the standby thread sends and reads. The numbers are their field numbers.
import type {
  WireAttemptRef,
  WireHeartbeatRequestInput,
  WireHeartbeatResponse,
  WireStoppedHandlerInput,
} from '@synod/wire';
import { DecodedMessage, encodeMessage } from './protobuf.js';

/** The values of the enum AttemptState. */
const OUTCOMES = { timedOut: 6, cancelled: 7, lost: 8 } as const;

export interface StandbyReport {
  readonly startedAtMs?: number;
  readonly end?: { readonly outcome: keyof typeof OUTCOMES; readonly message: string; readonly errorType?: string };
}

export interface StandbyAssignment {
  readonly ref: WireAttemptRef;
  readonly isPrefetched: boolean;
}

export interface StandbyResponse {
  readonly welcome: { readonly clusterId: string } | undefined;
  readonly assigned: readonly StandbyAssignment[];
  readonly cancelled: readonly WireAttemptRef[];
}

export function encodeHeartbeat({ workerId, incarnation, sequence, clusterId }: WireHeartbeatRequestInput): Buffer {
  return encodeMessage({ 1: workerId, 2: Number(incarnation), 3: Number(sequence), 5: clusterId });
}

export function decodeHeartbeatResponse(bytes: Buffer): WireHeartbeatResponse {
  const response = new DecodedMessage(bytes);
  const leader = response.message(2);
  return {
    sequence: String(response.integer(1)),
    leader: leader
      ? { round: String(leader.integer(1)), priority: Number(leader.integer(2)), nodeId: leader.text(3) }
      : null,
    wantedIntervalMs: Number(response.integer(3)),
  };
}

/** Adds stopped handlers to the Hello in an encoded SessionRequest. */
export function encodeHello(request: Uint8Array, stoppedHandlers: readonly WireStoppedHandlerInput[]): Buffer {
  const hello = new DecodedMessage(Buffer.from(request)).messages(1).map(({ bytes }) => bytes);
  const repeated = stoppedHandlers.map((handler) => encodeMessage({ 240: encodeStoppedHandler(handler) }));
  return encodeMessage({ 1: Buffer.concat([...hello, ...repeated]) });
}

function encodeStoppedHandler({ jobId, attempt, steps = [] }: WireStoppedHandlerInput): Buffer {
  return Buffer.concat([encodeMessage({ 1: jobId, 2: attempt }), ...steps.map((step) => encodeMessage({ 3: step }))]);
}

/** Encodes a SessionRequest with Draining. */
export function encodeDraining(reason: string): Buffer {
  return encodeMessage({ 4: encodeMessage({ 1: reason }) });
}

/** Encodes one AttemptReport, for {@link encodeReports}. */
export function encodeReport(ref: WireAttemptRef, { startedAtMs, end }: StandbyReport): Buffer {
  return encodeMessage({
    1: ref.jobId,
    2: ref.attempt,
    3: BigInt(ref.fencingToken),
    4: startedAtMs,
    6: end && encodeMessage({ 1: OUTCOMES[end.outcome], 4: end.message, 8: end.errorType }),
  });
}

/** Encodes a SessionRequest with Reports. */
export function encodeReports(sequence: number, reports: readonly Buffer[]): Buffer {
  const repeated = reports.map((report) => encodeMessage({ 2: report }));
  return encodeMessage({ 2: Buffer.concat([encodeMessage({ 1: sequence }), ...repeated]) });
}

export function decodeSessionResponse(bytes: Buffer): StandbyResponse {
  const response = new DecodedMessage(bytes);
  const welcome = response.message(1);
  return {
    welcome: welcome && { clusterId: welcome.text(1) },
    assigned: response.message(2)?.messages(1).map(assignmentOf) ?? [],
    cancelled: response.message(3)?.messages(1).map(refOf) ?? [],
  };
}

function assignmentOf(message: DecodedMessage): StandbyAssignment {
  return { ref: refOf(message), isPrefetched: message.integer(7) === 1n };
}

/** Reads an AttemptRef, or the same three fields of an Assignment. */
function refOf(message: DecodedMessage): WireAttemptRef {
  return { jobId: message.text(1), attempt: Number(message.integer(2)), fencingToken: String(message.integer(3)) };
}
