import { descriptor } from './generated/descriptor.js';

/** A namespace, service, message or enum, as protobufjs writes it. */
interface Item {
  readonly nested?: Readonly<Record<string, Item>>;
  readonly fields?: Readonly<Record<string, { readonly type: string }>>;
  readonly methods?: Readonly<Record<string, { readonly requestType: string; readonly responseType: string }>>;
}

/** The descriptor, with nothing of synod.v1 but these services and the types that they use. Google's types are always in it. */
export function descriptorPart(...serviceNames: readonly string[]): typeof descriptor {
  const { synod, ...others } = (descriptor as Item).nested ?? {};
  const v1 = synod?.nested?.['v1'];
  const nested: Record<string, Item> = {};
  const wanted = new Set(serviceNames);
  for (const name of wanted) {
    // Scalar types and Google's are not found here.
    const item = v1?.nested?.[name];
    if (item === undefined) continue;
    nested[name] = item;
    for (const { type } of Object.values(item.fields ?? {})) wanted.add(type);
    for (const method of Object.values(item.methods ?? {})) wanted.add(method.requestType).add(method.responseType);
  }
  return { nested: { ...others, synod: { nested: { v1: { ...v1, nested } } } } };
}
