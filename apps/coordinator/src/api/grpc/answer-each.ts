import type { ServerDuplexStream } from '@grpc/grpc-js';
import { RequestRefusedError } from '@synod/contracts';
import { messagesOf } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';

/** A message that has arrived, and has not been decoded yet. */
export interface OpenedMessage<Request> {
  /** Set if the message must wait for the room that it takes once it is decoded. Resolves like `admit`. */
  readonly room?: Promise<() => void> | undefined;
  /** Returns the message's requests. The next message is read only when a returned promise has resolved. */
  readonly requests: () => readonly Request[] | Promise<readonly Request[]>;
}

/** How to answer the requests on a stream. One message may carry several requests or several answers. */
export interface AnswerOptions<Message, Request, Answer, Reply> {
  /** The number of unanswered requests at which reading pauses, even within a message, to bound memory use. */
  readonly maxInFlight: number;
  /**
   * When this signal aborts, no more requests are started. The stream fails with `shuttingDown` as soon as the others
   * are answered, so that a client which keeps its stream open doesn't delay a shutdown.
   */
  readonly draining?: AbortSignal;
  /**
   * Waits until a message may be decoded, if it has to wait. Resolves with a function to call when all of the message's
   * requests are answered.
   */
  readonly admit?: (message: Message) => Promise<() => void> | undefined;
  /** Called with each message, once it is admitted. */
  readonly open: (message: Message) => OpenedMessage<Request>;
  /**
   * Computes the answer to one request. It is called as soon as each request is read, in order. If the promise rejects,
   * the stream ends with that error.
   */
  readonly answer: (request: Request) => Promise<Answer>;
  /** Packs answers that became ready together into reply messages. */
  readonly repliesOf: (answers: readonly Answer[]) => readonly Reply[];
}

/**
 * Answers each request on a stream, in the order in which the answers become ready. Reading pauses while `maxInFlight`
 * requests are unanswered, or while the client isn't reading the answers.
 */
export async function answerEach<Message, Request, Answer, Reply>(
  stream: ServerDuplexStream<Message, Reply>,
  call: Pick<CallContext, 'signal' | 'fail'>,
  options: AnswerOptions<Message, Request, Answer, Reply>,
): Promise<void> {
  const { maxInFlight, draining, admit, open, answer, repliesOf } = options;
  let inFlight = 0;
  let blocked = false;
  let ready: Answer[] = [];
  let wake: () => void = () => undefined;
  const changed = (): Promise<void> => new Promise((resolve) => (wake = resolve));
  stream.on('drain', () => {
    blocked = false;
    wake();
  });
  const failIfDrained = (): void => {
    if (draining?.aborted === true && inFlight === 0) call.fail(new RequestRefusedError({ code: 'shuttingDown' }));
  };
  draining?.addEventListener('abort', failIfDrained);
  call.signal.addEventListener('abort', () => {
    draining?.removeEventListener('abort', failIfDrained);
    wake();
  });
  const write = (): void => {
    const answers = ready;
    ready = [];
    for (const reply of repliesOf(answers)) if (stream.writable) blocked = !stream.write(reply);
    inFlight -= answers.length;
    failIfDrained();
    wake();
  };
  const answered = (response: Answer): void => {
    // Delay the write, so that several answers go out in one message. Requests that were committed in the same log
    // entry are answered in consecutive microtasks, and `nextTick` runs after all of those.
    if (ready.length === 0) process.nextTick(write);
    ready.push(response);
  };
  const failed = (error: unknown): void => {
    inFlight -= 1;
    call.fail(error);
    wake();
  };
  failIfDrained();
  for await (const message of messagesOf(stream)) {
    const admitted = admit?.(message);
    const release = admitted && (await admitted);
    const answers: Promise<void>[] = [];
    let freeRoom: (() => void) | undefined;
    try {
      const { room, requests } = open(message);
      freeRoom = room && (await room);
      for (const request of await requests()) {
        while (inFlight >= maxInFlight && !call.signal.aborted) await changed();
        if (inFlight >= maxInFlight || draining?.aborted === true) break;
        inFlight += 1;
        answers.push(answer(request).then(answered, failed));
      }
    } finally {
      if (freeRoom !== undefined) void Promise.allSettled(answers).then(freeRoom);
      if (release !== undefined) void Promise.allSettled(answers).then(release);
    }
    while ((inFlight >= maxInFlight || blocked) && !call.signal.aborted) await changed();
  }
  while (inFlight > 0 && !call.signal.aborted) await changed();
}
