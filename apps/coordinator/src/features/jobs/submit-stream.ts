import type { Clock, Timers } from '@synod/base';
import type { SubmitJobs } from '@synod/jobs';
import { acceptStream, encodedBidi, encodeStatus, invalidArgument, refuseUnknownFields, toRpcError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { StatusDescription, WireSubmissionAnswerInput, WireSubmitStreamResponseInput } from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { answerEach } from '../../api/grpc/answer-each.js';
import type { Adviser, LeaderHints } from '../../api/leader-hints.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RpcHandlers } from '../../api/rpc.js';
import { LARGE_REQUEST_BYTES } from '../../kernel/memory/working-memory.js';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';
import type { Pacing } from '../../kernel/pacing.js';
import type { JobChanges } from '../../kernel/state/job-changes.js';
import { LazyTimeouts } from '../../kernel/time/lazy-timeouts.js';
import { queueDefaults } from '../../api/queue-defaults.js';
import type { SubmissionTry } from '../writes/index.js';
import { readSubmission } from './read-submission.js';
import { scanMessage } from './stream-submissions.js';
import type { StreamedSubmission } from './stream-submissions.js';
import { StreamedEnds } from './streamed-ends.js';

export interface SubmitStreamModules extends Pick<RpcContext, 'view' | 'findJob'> {
  readonly workingMemory: Pick<WorkingMemory, 'enter'>;
  readonly pacing: Pick<Pacing, 'begin'>;
  readonly jobChanges: Pick<JobChanges, 'watch'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly leaderHints?: Pick<LeaderHints, 'adviser'> | undefined;
  /** Aborts when the coordinator begins to shut down. */
  readonly draining: AbortSignal;
  readonly describe: (error: unknown) => StatusDescription | undefined;
  /** Called when one submission on a SubmitStream call fails. The stream itself stays open for further submissions. */
  readonly failed: (call: CallContext, status: StatusDescription) => void;
}

/** Submits validated jobs for a caller. `remainingMs` says how much longer the caller waits for the answer. */
type Submit = (
  submission: SubmissionTry,
  call: CallContext,
  remainingMs: () => number,
) => Promise<WireSubmissionAnswerInput & { readonly jobIds: readonly string[] }>;

/**
 * The most unanswered submissions on one SubmitStream call. At this limit, the coordinator stops reading from the
 * stream until it has answered some.
 */
const MAX_STREAM_IN_FLIGHT = 256;
/** The most job ids in one response message. An id takes 24 bytes, and a message is limited to 8 MiB. */
const MAX_BUNDLED_JOB_IDS = 50_000;

export function submitStreamHandler(modules: SubmitStreamModules, submit: Submit): RpcHandlers['submitStream'] {
  const timers = new LazyTimeouts(modules.clock, modules.timers);
  return encodedBidi(async (stream, call) => {
    const { view, jobChanges, workingMemory, draining } = modules;
    const read = streamReader(modules);
    const advise = modules.leaderHints?.adviser();
    const ends = new StreamedEnds({
      view,
      jobChanges,
      timers,
      findJob: findJobFor(call, modules.findJob),
      isStreamFull: () => stream.writableNeedDrain,
      write: (finished) => {
        if (stream.writable) stream.write({ ends: finished });
      },
    });
    call.onEnd(() => ends.stop());

    const answer = async (submission: StreamedSubmission): Promise<WireSubmissionAnswerInput> => {
      const { requestId, refusal, usedFields, waitMs, write, deadlineMs = Infinity } = submission;
      try {
        if (refusal !== undefined) throw refusal;
        refuseUnknownFields(usedFields);
        if (write && (submission.idempotencyKey === '' || !Number.isSafeInteger(write.stamp) || write.stamp < 0))
          throw invalidStamp();
        const current = { submission: await read(submission), write };
        const submitted = await submit(current, call, () => Math.min(call.remainingMs, deadlineMs - Date.now()));
        if (waitMs > 0) ends.add(requestId, submitted.jobIds[0] ?? '', waitMs);
        return { requestId, ...submitted };
      } catch (error) {
        const status = modules.describe(error) ?? toRpcError(error).facts;
        modules.failed(call, status);
        return { requestId, error: encodeStatus(status) };
      }
    };

    acceptStream(stream);
    await answerEach(stream, call, {
      maxInFlight: MAX_STREAM_IN_FLIGHT,
      draining,
      admit: ({ length }) =>
        length < LARGE_REQUEST_BYTES ? undefined : workingMemory.enter(length, { signal: call.signal }),
      open: (message) => scanMessage(message, call.signal),
      answer,
      repliesOf: (answers) => bundles(answers, advise, String(view.appliedSlot)),
    });
    await ends.allSent();
  });
}

/**
 * Returns a function that validates the submissions of one stream. Those with workflows take turns, because each may
 * grow to megabytes with what its steps inherit, and one message can hold hundreds of them.
 */
function streamReader({ view, pacing }: SubmitStreamModules): (submission: StreamedSubmission) => Promise<SubmitJobs> {
  let lastTurn: Promise<unknown> = Promise.resolve();
  return (submission) => {
    const read = () => readSubmission(submission, queueDefaults(view), pacing.begin());
    if (!submission.specs.some(({ workflow }) => workflow)) return read();
    const command = lastTurn.then(read);
    lastTurn = command.then(
      () => undefined,
      () => undefined,
    );
    return command;
  };
}

function invalidStamp(): Error {
  return invalidArgument([{ field: 'stamp', description: 'must be from GetStamp, and needs an idempotency_key' }]);
}

function bundles(
  answers: readonly WireSubmissionAnswerInput[],
  advise: Adviser | undefined,
  stamp: string,
): WireSubmitStreamResponseInput[] {
  const messages: (WireSubmitStreamResponseInput & { answers: WireSubmissionAnswerInput[] })[] = [];
  let room = 0;
  for (const answer of answers) {
    const size = 1 + (answer.jobIds?.length ?? 0);
    if (size > room) {
      messages.push({ answers: [], leaderHint: advise?.(), stamp });
      room = MAX_BUNDLED_JOB_IDS;
    }
    messages.at(-1)?.answers.push(answer);
    room -= size;
  }
  return messages;
}
