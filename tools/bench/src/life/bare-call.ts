import { Client, credentials } from '@grpc/grpc-js';
import { Program } from '../programs.js';

const asIs = (bytes: Buffer): Buffer => bytes;

/** A unary gRPC method that passes raw bytes, without protobuf encoding. */
export const BARE_CALL = {
  path: '/bench.Bare/Call',
  requestStream: false,
  responseStream: false,
  requestSerialize: asIs,
  requestDeserialize: asIs,
  responseSerialize: asIs,
  responseDeserialize: asIs,
} as const;

/** A request of about the same size as the submission of one small job. */
const REQUEST = Buffer.alloc(100, 1);

/** Calls a no-op server in a separate process, to measure the cost of gRPC alone. */
export class BareCalls {
  private constructor(
    private readonly server: Program,
    private readonly client: Client,
  ) {}

  static async start(): Promise<BareCalls> {
    const server = await Program.start('bare-server', []);
    return new BareCalls(server, new Client(server.firstLine, credentials.createInsecure()));
  }

  call(): Promise<void> {
    const { path, requestSerialize, responseDeserialize } = BARE_CALL;
    return new Promise((resolve, reject) => {
      this.client.makeUnaryRequest(path, requestSerialize, responseDeserialize, REQUEST, (error) =>
        error === null ? resolve() : reject(error),
      );
    });
  }

  async stop(): Promise<void> {
    this.client.close();
    await this.server.stop();
  }
}
