/** One server-sent event, as a browser would deliver it. */
export interface ReceivedEvent {
  readonly id: string;
  readonly event: string;
  readonly data: string;
}

/**
 * Parses server-sent events from a byte stream that may be split anywhere. As in a browser, a block without data only
 * updates the last event id.
 */
export class SseParser {
  private rest: Buffer = Buffer.alloc(0);
  private id = '';

  /** The last event id received. Send it as `Last-Event-ID` to resume the stream. */
  get lastId(): string {
    return this.id;
  }

  /** Consumes more bytes, and returns the events that they complete. */
  take(bytes: Uint8Array): ReceivedEvent[] {
    this.rest = Buffer.concat([this.rest, bytes]);
    const events: ReceivedEvent[] = [];
    for (let end = this.rest.indexOf('\n\n'); end >= 0; end = this.rest.indexOf('\n\n')) {
      const block = this.rest.subarray(0, end).toString('utf8');
      this.rest = this.rest.subarray(end + 2);
      const event = this.parse(block);
      if (event !== undefined) events.push(event);
    }
    return events;
  }

  private parse(block: string): ReceivedEvent | undefined {
    let event = 'message';
    const data: string[] = [];
    for (const line of block.split('\n')) {
      const colon = line.indexOf(':');
      const [field, value] = colon < 0 ? [line, ''] : [line.slice(0, colon), line.slice(colon + 1).replace(/^ /, '')];
      if (field === 'id') this.id = value;
      else if (field === 'event') event = value;
      else if (field === 'data') data.push(value);
    }
    return data.length === 0 ? undefined : { id: this.id, event, data: data.join('\n') };
  }
}
