import { CommandRefusedError, describeError } from '@synod/contracts';
import type { CommandReply } from '@synod/jobs';
import { RpcError, toRpcError } from '@synod/rpc';
import type { MethodCodec } from './calls.js';
import type { CallEnd } from './streams.js';

/** Handles a unary call: decodes the request, and sends the response or the error status. */
export function unary<Request, ResponseInput>(
  end: CallEnd,
  codec: Pick<MethodCodec<Request, unknown, unknown, ResponseInput>, 'requestDeserialize' | 'responseSerialize'>,
  answer: (request: Request) => Promise<ResponseInput>,
): void {
  end.listener = {
    data: (bytes) => {
      answer(codec.requestDeserialize(Buffer.from(bytes))).then(
        (response) => {
          end.send(codec.responseSerialize(response));
          end.close();
        },
        (error: unknown) => end.close(statusOf(error)),
      );
    },
    closed: () => undefined,
  };
}

export function expectNotRefused(reply: CommandReply): CommandReply {
  if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
  return reply;
}

/** Converts an error to the RPC error that the client receives. */
export function statusOf(error: unknown): RpcError {
  const description = describeError(error);
  return description === undefined ? toRpcError(error) : new RpcError(description);
}
