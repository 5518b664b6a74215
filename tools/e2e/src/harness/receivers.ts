import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SMTPServer } from 'smtp-server';
import { until } from './until.js';

export interface Received {
  /** The path of an HTTP request, or the recipient of an email. */
  readonly to: string;
  readonly headers: Record<string, string>;
  /** The request body, or the whole email including its headers. */
  readonly body: string;
  readonly atMs: number;
}

/** A mail server and a web server on loopback that record everything they receive. */
export class Receivers {
  readonly all: Received[] = [];
  /**
   * Decides the HTTP status of each response. An email also waits for this function, but is accepted whatever it
   * returns.
   */
  answer: (received: Received) => Promise<number> | number = () => 200;

  private readonly web = createServer((request, response) => {
    text(request)
      .then((body) => this.keep(request.url ?? '', body, request.headers))
      .then((status) => response.writeHead(status).end())
      .catch(() => response.destroy());
  });

  private readonly mail = new SMTPServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    disableReverseLookup: true,
    closeTimeout: 100,
    onData: (stream, { envelope }, done) => {
      text(stream)
        .then((body) => this.keep(envelope.rcptTo[0]?.address ?? '', body.replaceAll('=\r\n', '')))
        .then(() => done(), done);
    },
  });

  static async start(): Promise<Receivers> {
    const receivers = new Receivers();
    // Tests kill senders in mid-connection, so connection errors are expected.
    receivers.mail.on('error', () => undefined);
    await Promise.all(
      [receivers.web, receivers.mail.server].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')),
    );
    return receivers;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.web.address() as AddressInfo).port}`;
  }

  get smtp(): string {
    return `smtp://127.0.0.1:${(this.mail.server.address() as AddressInfo).port}`;
  }

  with(to: string, part: string): readonly Received[] {
    return this.all.filter((received) => received.to === to && received.body.includes(part));
  }

  /** Waits for the first message to `to` whose body contains this text. */
  first(to: string, part: string): Promise<Received> {
    return until(`"${part}" at ${to}`, () => this.with(to, part)[0]);
  }

  async stop(): Promise<void> {
    this.web.close().closeAllConnections();
    await new Promise<void>((resolve) => this.mail.close(resolve));
  }

  private async keep(to: string, body: string, headers: object = {}): Promise<number> {
    const received = { to, body, headers: headers as Received['headers'], atMs: Date.now() };
    this.all.push(received);
    return this.answer(received);
  }
}
