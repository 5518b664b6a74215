import { clientError } from '../errors.js';
import { clusterRules } from './cluster-rules.js';

interface Method<Sent, Received> {
  requestSerialize(request: Sent): Buffer;
  requestDeserialize(bytes: Buffer): Received;
}

/**
 * Converts a request to protobuf bytes and back, and passes it to `read`, which applies a coordinator's validation.
 * @throws SynodClientError `invalidArgument`
 */
export function readRequest<Sent, Received, Read>(
  method: Method<Sent, Received>,
  request: NoInfer<Sent>,
  read: (received: Received) => Read,
): Read {
  try {
    return read(method.requestDeserialize(method.requestSerialize(request)));
  } catch (error) {
    if (!(error instanceof clusterRules.ContractError) || error.facts.code !== 'invalidRequest') throw error;
    const { violations } = error.facts;
    throw clientError('invalidArgument', error.message, { reason: 'INVALID_REQUEST', violations });
  }
}
