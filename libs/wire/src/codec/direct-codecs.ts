// The loader's codec builds a second copy of each message, and takes every 64-bit number through `Long`. The direct codec
// converts an ordinary message in one pass, with the same result. It leaves every other message to the loader's codec,
// which therefore still decides what is refused, and with which error (ADR 0007).
import type { PackageDefinition } from '@grpc/proto-loader';
import { methodShape } from '../schema.js';
import { decode } from './decode.js';
import { encode } from './encode.js';
import { layoutOf, UnusualMessage } from './layout.js';
import type { MessageLayout } from './layout.js';

const PACKAGE_PREFIX = 'synod.v1.';

/** Puts the direct codec in front of the loader's, in all messages and methods of synod.v1. */
export function useDirectCodecs(definition: PackageDefinition): void {
  for (const [fullName, item] of Object.entries(definition)) {
    if (!fullName.startsWith(PACKAGE_PREFIX)) continue;
    const name = fullName.slice(PACKAGE_PREFIX.length);
    if (!('format' in item)) {
      for (const [methodName, method] of Object.entries(item)) {
        const { request, response } = methodShape(name, methodName);
        method.requestSerialize = directly(encode, request, method.requestSerialize);
        method.requestDeserialize = directly(decode, request, method.requestDeserialize);
        method.responseSerialize = directly(encode, response, method.responseSerialize);
        method.responseDeserialize = directly(decode, response, method.responseDeserialize);
      }
    } else if (item.format === 'Protocol Buffer 3 DescriptorProto') {
      item.serialize = directly(encode, name, item.serialize);
      item.deserialize = directly(decode, name, item.deserialize);
    }
  }
}

function directly<Input, Output>(
  convert: (layout: MessageLayout, input: Input) => NoInfer<Output>,
  message: string,
  convertWithLoader: (input: Input) => Output,
): (input: Input) => Output {
  let layout: MessageLayout | undefined;
  return (input) => {
    layout ??= layoutOf(message);
    try {
      return convert(layout, input);
    } catch (error) {
      if (error instanceof UnusualMessage) return convertWithLoader(input);
      throw error;
    }
  };
}
