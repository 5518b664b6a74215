import { descriptor } from './generated/descriptor.js';

/** A namespace, service, message or enum in protobufjs's JSON format. */
interface Item {
  readonly nested?: Readonly<Record<string, Item>>;
  readonly fields?: Readonly<Record<string, { readonly type: string }>>;
  readonly methods?: Readonly<Record<string, { readonly requestType: string; readonly responseType: string }>>;
}

/**
 * Returns the descriptor with synod.v1 reduced to the given services and their types. Google's types are always kept.
 */
export function descriptorSubset(...serviceNames: readonly string[]): typeof descriptor {
  const { synod, ...others } = (descriptor as Item).nested ?? {};
  const v1 = synod?.nested?.['v1'];
  const nested: Record<string, Item> = {};
  const wanted = new Set(serviceNames);
  for (const name of wanted) {
    // Scalar types and Google's types are not in synod.v1, so they are skipped.
    const item = v1?.nested?.[name];
    if (item === undefined) continue;
    nested[name] = item;
    for (const { type } of Object.values(item.fields ?? {})) wanted.add(type);
    for (const method of Object.values(item.methods ?? {})) wanted.add(method.requestType).add(method.responseType);
  }
  return { nested: { ...others, synod: { nested: { v1: { ...v1, nested } } } } };
}
