import { PUBLISHED_MAX_BYTES } from '@synod/wire';
import type { WireJournalAnswer } from '@synod/wire';
import { invalid } from '../../convert/checks.js';
import { outputText } from '../../values/write-json.js';
import type { DurableHost } from './host.js';

/** How long a value waits for another write that it can travel with. */
const SEND_DELAY_MS = 100;
/** The positions between two durable calls. */
const POSITIONS_PER_CALL = 2 ** 20;

export interface PublisherOwner {
  /** Whether the journal has outcomes that the handler has not got yet. */
  isReplaying(): boolean;
  onRefused(message: string): void;
}

/**
 * Holds the latest value that a handler has published, and decides when to send it.
 *
 * Each value has a position, which is the same when a replay comes to the same `publish`. A value below the stored
 * position is an earlier state, and is sent only once the handler has got further than earlier attempts.
 */
export class Publisher {
  private held: { readonly value: string; readonly position: number } | undefined;
  private durableCalls = 0;
  private position = 0;
  private unansweredWrites = 0;
  private cancelTimer: (() => void) | undefined;

  constructor(
    private readonly host: DurableHost,
    private readonly owner: PublisherOwner,
  ) {}

  /** @throws SynodClientError `invalidArgument` if the value is too large, or JSON can't hold it */
  publish(given: unknown): void {
    const { handlerName, hasSecretPayload } = this.host;
    const place = { name: 'value', owner: `publish in the handler ${handlerName}`, isSecret: hasSecretPayload };
    const value = outputText(given, place, 'the published value');
    const bytes = Buffer.byteLength(value);
    if (bytes > PUBLISHED_MAX_BYTES) {
      throw invalid('the published value', `has ${bytes} bytes, more than ${PUBLISHED_MAX_BYTES}: publish a summary`);
    }
    this.position += 1;
    this.held = { value, position: this.position };
    this.sendSoon();
  }

  /** Call this whenever the handler comes to a step, a start or a wait. */
  countDurableCall(): void {
    this.durableCalls += 1;
    this.position = Math.max(this.position, this.durableCalls * POSITIONS_PER_CALL);
  }

  /** Forgets the held value. Call this at a recorded entry, because the attempt that recorded it has sent that value. */
  drop(): void {
    this.held = undefined;
    this.cancelTimer?.();
    this.cancelTimer = undefined;
  }

  /** Sends the held value. Call this just before a write or report that takes the job further. */
  send(): void {
    const { held } = this;
    if (held === undefined) return;
    this.drop();
    this.unansweredWrites += 1;
    this.host.write({ publish: held }, (answer) => this.answered(answer));
  }

  /** Sends the held value, unless the journal has entries that came after it. */
  sendUnlessReplaying(): void {
    if (this.held !== undefined && !this.owner.isReplaying()) this.send();
  }

  /** Sends the held value, unless an earlier attempt may have published a later one. */
  sendIfNew(): void {
    if (this.held !== undefined && this.held.position >= this.host.publishedPosition) this.sendUnlessReplaying();
  }

  /** The delay begins only when all writes are answered, so that values don't pile up while the cluster is unreachable. */
  private sendSoon(): void {
    if (this.held === undefined || this.unansweredWrites > 0 || this.host.isGivenUp()) return;
    this.cancelTimer ??= this.host.timers.after(SEND_DELAY_MS, () => {
      this.cancelTimer = undefined;
      this.sendIfNew();
    });
  }

  private answered({ outcome, message }: WireJournalAnswer): void {
    this.unansweredWrites -= 1;
    if (outcome === 'JOURNAL_OUTCOME_ACCEPTED') this.sendSoon();
    else if (outcome !== 'JOURNAL_OUTCOME_STALE') this.owner.onRefused(message || 'the published value was refused');
  }
}
