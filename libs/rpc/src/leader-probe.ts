import { Client } from '@grpc/grpc-js';
import { nestedFieldHeader } from '@synod/wire';
import { connect, deadlineAfter } from './client.js';
import type { RpcSecurity } from './security.js';

/** The name under which the gRPC health check reports SERVING while a coordinator leads and has capacity to spare. */
export const LEADER_HEALTH_NAME = 'synod.v1.Leader';

const PROBE_TIMEOUT_MS = 1_000;

// The two messages of the health check have one field each, so they are encoded here instead of loading their schema.
const CHECK_PATH = '/grpc.health.v1.Health/Check';
const CHECK_REQUEST = Buffer.concat([nestedFieldHeader(1, LEADER_HEALTH_NAME.length), Buffer.from(LEADER_HEALTH_NAME)]);
const SERVING_RESPONSE = Buffer.from([0x08, 0x01]);

class HealthClient extends Client {
  static readonly service = {};
}

const unchanged = (bytes: Buffer): Buffer => bytes;

/** Asks whether the coordinator at this address leads and has capacity to spare. Any failure counts as no. */
export async function invitesCallers(address: string, security: RpcSecurity): Promise<boolean> {
  let client: Client | undefined;
  try {
    client = connect(HealthClient, address, security, { ownConnection: true });
    return (await check(client)).equals(SERVING_RESPONSE);
  } catch {
    return false;
  } finally {
    client?.close();
  }
}

function check(client: Client): Promise<Buffer> {
  const options = { deadline: deadlineAfter(PROBE_TIMEOUT_MS) };
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(CHECK_PATH, unchanged, unchanged, CHECK_REQUEST, options, (error, response) => {
      if (error !== null) reject(error);
      else resolve(response as Buffer);
    });
  });
}
