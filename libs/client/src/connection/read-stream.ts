import { messagesOf } from '@synod/rpc';

type Readable<Message> = Parameters<typeof messagesOf<Message>>[0] & { cancel(): void };

/**
 * Iterates over a server stream, and throws the stream's error. Cancels the stream when the consumer stops iterating or
 * `signal` aborts.
 */
export async function* readStream<Message>(
  stream: Readable<Message>,
  signal: AbortSignal | undefined,
): AsyncGenerator<Message, void, undefined> {
  const cancel = () => stream.cancel();
  signal?.addEventListener('abort', cancel);
  try {
    if (signal?.aborted) cancel();
    yield* messagesOf<Message>(stream);
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}
