import { Channels, type Coordinator } from '../connection/channels.js';
import { clientError } from '../errors.js';

/** A test substitute for the client's connections to a cluster. Every call that would use a connection is rejected. */
export class NoChannels extends Channels {
  constructor() {
    super(['no cluster'], {});
  }

  override current(): Coordinator {
    throw clientError('unimplemented', 'a TestClient has no cluster: test this with one, such as that of `synod dev`');
  }
}
