import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { createServer } from 'node:http2';
import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { until } from '@synod/e2e';
import type { Place } from '../peers/job-library.js';
import { loadPackage } from '../peers/load-package.js';
import { HOST } from '../peers/servers.js';
import { countSteps } from './durable-library.js';
import type { DurableLibrary, RunInput, RunStep } from './durable-library.js';

type Handler = (context: { run: RunStep }, input: RunInput) => Promise<number>;

interface RestateSdk {
  service(definition: { name: string; handlers: Record<string, Handler> }): unknown;
  createEndpointHandler(options: {
    services: unknown[];
    logger: () => void;
  }): (request: Http2ServerRequest, response: Http2ServerResponse) => void;
}

/** Restate calls the service, which doesn't poll. So the service keeps running between turns. */
let deployment: Promise<void> | undefined;

export const restate: DurableLibrary = {
  async open(place) {
    deployment ??= deploy(place);
    await deployment;
    const { addresses } = place;
    const agent = new Agent({ keepAlive: true });
    let runs = 0;
    return {
      run(input) {
        runs += 1;
        return post(`http://${addresses[runs % addresses.length]}/count/run`, input, agent) as Promise<number>;
      },
      close: () => Promise.resolve(agent.destroy()),
    };
  },
};

/** Serves the handler, registers it, and waits until every node accepts calls for it. */
async function deploy({ addresses, adminAddress, packages }: Place): Promise<void> {
  if (!('withResolvers' in Promise)) Object.assign(Promise, { withResolvers });
  const sdk = loadPackage<RestateSdk>('@restatedev/restate-sdk', packages);
  const run: Handler = (context, input) => countSteps(input, (name, step) => context.run(name, step));
  const services = [sdk.service({ name: 'count', handlers: { run } })];
  const server = createServer(sdk.createEndpointHandler({ services, logger: () => undefined })).listen(0, HOST);
  await once(server, 'listening');
  const uri = `http://${HOST}:${(server.address() as AddressInfo).port}`;
  await until('Restate to register the service', () => post(`http://${adminAddress}/deployments`, { uri }));
  for (const address of addresses) {
    await until(`Restate at ${address}`, () => post(`http://${address}/count/run`, { steps: 1, text: '' }));
  }
}

/** Restate's library needs `Promise.withResolvers`, which Node 20 lacks. */
function withResolvers(): object {
  let resolve: unknown;
  let reject: unknown;
  const promise = new Promise((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { promise, resolve, reject };
}

/** Posts JSON with `node:http`, which takes much less CPU time than the `fetch` of Restate's own client. */
function post(url: string, body: object, agent?: Agent): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const options = { method: 'POST', agent, headers: { 'content-type': 'application/json' } };
    request(url, options, (response) => {
      const { statusCode = 0 } = response;
      json(response).then((answer) => {
        if (statusCode < 300) resolve(answer);
        else reject(new Error(`${url} answered ${statusCode}: ${JSON.stringify(answer)}`));
      }, reject);
    })
      .on('error', reject)
      .end(JSON.stringify(body));
  });
}
