import { Server, ServerCredentials } from '@grpc/grpc-js';
import type { sendUnaryData, ServerUnaryCall } from '@grpc/grpc-js';
import { BARE_CALL } from './bare-call.js';

/**
 * The fixed response that this minimal server gives to every call. Run the server as `node bare-server.cjs`; it prints
 * its address.
 */
const ANSWER = Buffer.alloc(32, 1);

const server = new Server();
server.addService(
  { call: BARE_CALL },
  { call: (_call: ServerUnaryCall<Buffer, Buffer>, answer: sendUnaryData<Buffer>) => answer(null, ANSWER) },
);
server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, port) => {
  if (error !== null) throw error;
  process.stdout.write(`127.0.0.1:${String(port)}\n`);
});
