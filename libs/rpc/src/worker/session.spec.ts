import { VirtualClock } from '@synod/testkit';
import { CoordinatorAddresses } from './coordinators.js';
import { FollowedCluster } from './followed-cluster.js';
import { ReportOutbox } from './reports.js';
import { WorkerSession, type SessionStream } from './session.js';

/**
 * A test fixture with a worker's session and three coordinators. The worker first connects to the coordinator named
 * `one`.
 */
class Scene {
  readonly clock = new VirtualClock();
  readonly opened: string[] = [];
  readonly session: WorkerSession;
  breakStream: () => void = () => undefined;
  receive: (message: object) => void = () => undefined;

  constructor() {
    const coordinators = new CoordinatorAddresses();
    coordinators.set('options', ['one', 'two', 'three']);
    const nothing = (): undefined => undefined;
    this.session = new WorkerSession(
      '',
      {
        timers: this.clock,
        random: { nextUint32: () => 0 },
        coordinators,
        outbox: new ReportOutbox(nothing),
        followed: new FollowedCluster(),
        leaderSeeker: { follow: () => Promise.resolve('three') },
        connect: (address) => ({ session: () => this.open(address), close: nothing }),
      },
      { hello: () => ({}), welcomed: nothing, received: nothing, closed: nothing },
    );
    this.session.start();
    this.clock.advance(1);
  }

  /** Opens the session, and acknowledges reports with a hint. */
  hint(leaderHint: string): void {
    this.receive({ welcome: { clusterId: 'k1', base: '0' } });
    this.receive({ reportsAcknowledged: { sequences: [], leaderHint } });
  }

  private open(address: string): SessionStream {
    this.opened.push(address);
    return {
      on: (event: string, listener: (argument: never) => void) => {
        if (event === 'status') this.breakStream = listener as () => void;
        if (event === 'data') this.receive = listener as (message: object) => void;
      },
      write: () => undefined,
      end: () => undefined,
      cancel: () => this.breakStream(),
    };
  }
}

describe('the session of a worker', () => {
  it.each<[string, (scene: Scene) => void, string[]]>([
    ['goes to the next coordinator when it breaks', (scene) => scene.breakStream(), ['one', 'two']],
    ['stays at its coordinator when it is renewed', ({ session }) => session.renew(), ['one', 'one']],
    ['leaves a silent one for one that answers', ({ session }) => session.leave('one', 'three'), ['one', 'three']],
    ['stays when another one is silent', ({ session }) => session.leave('two', 'three'), ['one']],
    ['moves to the leader after a hint', (scene) => scene.hint('LEADER_HINT_FIND'), ['one', 'three']],
    [
      'stays after a hint if the worker is draining',
      (scene) => {
        scene.hint('LEADER_HINT_FIND');
        void scene.session.drain('shutting down');
      },
      ['one'],
    ],
    ['stays without a hint', (scene) => scene.hint('LEADER_HINT_UNSPECIFIED'), ['one']],
    [
      'ignores the hint of a session that has broken since',
      (scene) => {
        scene.hint('LEADER_HINT_FIND');
        scene.breakStream();
      },
      ['one', 'two'],
    ],
  ])('%s', async (_what, happen, opened) => {
    const scene = new Scene();
    happen(scene);
    await new Promise((resolve) => setImmediate(resolve));
    scene.clock.advance(1_000);
    expect(scene.opened).toEqual(opened);
  });
});
