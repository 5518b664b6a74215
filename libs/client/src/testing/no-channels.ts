import { Channels, type Coordinator } from '../channels.js';
import { clientError } from '../errors.js';

/** A stand-in for the connections that rejects every call that needs a cluster. */
export class NoChannels extends Channels {
  constructor() {
    super(['no cluster'], {});
  }

  override current(): Coordinator {
    throw clientError('unimplemented', 'a TestClient has no cluster: test this with one, such as that of `synod dev`');
  }
}
