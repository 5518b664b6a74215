import { credentials, makeGenericClientConstructor, status } from '@grpc/grpc-js';
import type { ClientDuplexStream, ServiceDefinition } from '@grpc/grpc-js';
import { service as healthService } from 'grpc-health-check';
import { STEPPED_TIME } from '@synod/testkit';
import { Bench } from './rpc.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);

const bench = new Bench();
afterEach(() => bench.close());

describe('health and reflection', () => {
  it('answers the standard health check per service', async () => {
    const server = bench.server();
    server.setServing('synod.v1.JobService', true);
    server.setServing('', false);
    const address = await server.listen('127.0.0.1:0');
    const Health = makeGenericClientConstructor(healthService, 'Health');
    const client = bench.keep(new Health(address, credentials.createInsecure()));
    const check = (service: string) =>
      new Promise((resolve, reject) => {
        const method = client['check'] as (
          request: object,
          callback: (error: Error | null, response: { status: string }) => void,
        ) => void;
        method.call(client, { service }, (error, response) => (error ? reject(error) : resolve(response.status)));
      });
    expect(await check('synod.v1.JobService')).toBe('SERVING');
    expect(await check('')).toBe('NOT_SERVING');
    await expect(check('nobody')).rejects.toMatchObject({ code: status.NOT_FOUND });
  });

  it('describes a type by the file that declares it, and the files of its imports', async () => {
    const text = await reflect(FILE_CONTAINING_SYMBOL, 'synod.v1.AttemptEnd');
    expect(text).toContain('synod/v1/agent_service.proto');
    expect(text).toContain('synod/v1/job.proto');
    expect(text).toContain('stdout_tail');
  });

  it('reflection lists and describes the health service', async () => {
    expect(await reflect(LIST_SERVICES, '*')).toContain('grpc.health.v1.Health');
    expect(await reflect(FILE_CONTAINING_SYMBOL, 'grpc.health.v1.Health')).toContain('HealthCheckResponse');
  });
});

/** The protobuf tags of two fields of ServerReflectionRequest. */
const FILE_CONTAINING_SYMBOL = 0x22;
const LIST_SERVICES = 0x3a;

/** Sends a reflection request with one field to a new server, and returns the encoded answer as text. */
async function reflect(tag: number, value: string): Promise<string> {
  const Reflection = makeGenericClientConstructor(reflectionDefinition(), 'Reflection');
  const client = bench.keep(new Reflection(await bench.serve({}), credentials.createInsecure()));
  const stream = (client['info'] as () => ClientDuplexStream<Buffer, Buffer>).call(client);
  const answer = new Promise<Buffer>((resolve, reject) => stream.once('data', resolve).once('error', reject));
  stream.end(Buffer.concat([Buffer.from([tag, value.length]), Buffer.from(value)]));
  return (await answer).toString('latin1');
}

/**
 * Defines gRPC's reflection service with raw bytes as its messages. The test only checks that the service answers, so
 * it needs no schema.
 */
function reflectionDefinition(): ServiceDefinition {
  const same = (bytes: Buffer) => bytes;
  return {
    info: {
      path: '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
      requestStream: true,
      responseStream: true,
      requestSerialize: same,
      requestDeserialize: same,
      responseSerialize: same,
      responseDeserialize: same,
    },
  };
}
