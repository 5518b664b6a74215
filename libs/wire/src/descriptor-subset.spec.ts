import { fromJSON } from '@grpc/proto-loader';
import type { PackageDefinition, ServiceDefinition } from '@grpc/proto-loader';
import { descriptorSubset } from './descriptor-subset.js';
import { loaderOptions } from './generated/descriptor.js';
import { loadWire, services, statusMessages } from './load.js';

/** Summarizes a definition: the fields of a message, the values of an enum, or the paths of a service's methods. */
function summarize(definition: PackageDefinition[string] | undefined): unknown {
  if (definition === undefined) return undefined;
  if ('format' in definition) return definition.type;
  return Object.values<ServiceDefinition[string]>(definition).map(({ path }) => path);
}

describe('a subset of the descriptor', () => {
  // Until the whole protobuf schema has been loaded, a definition is built from only the part of the schema that it
  // needs. Load these two before any test loads the whole schema, so that they are built that way.
  const early = { worker: services.WorkerService, status: statusMessages().Status };

  it.each(Object.keys(services))('for %s is the same as in the whole package, and has no other service', (name) => {
    const subset = fromJSON(descriptorSubset(name), loaderOptions);
    const whole = loadWire().definition;
    for (const [item, definition] of Object.entries(subset))
      expect(summarize(definition)).toEqual(summarize(whole[item]));
    expect(Object.keys(services).filter((it) => `synod.v1.${it}` in subset)).toEqual([name]);
    expect(Object.keys(subset).length).toBeLessThan(Object.keys(whole).length / 2);
  });

  it('gives a service that stays the same object when the whole package is loaded later', () => {
    expect(loadWire().services.WorkerService).not.toBe(early.worker);
    expect(services.WorkerService).toBe(early.worker);
  });

  it('gives a status that the whole package reads', () => {
    const status = { code: 5, message: 'no such job', details: [{ type_url: 'a/b', value: Buffer.from('c') }] };
    expect(loadWire().messages.Status.deserialize(early.status.serialize(status))).toEqual(status);
  });
});
