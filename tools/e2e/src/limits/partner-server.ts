import { once } from 'node:events';
import { createServer } from 'node:http';
import type { ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

interface Row {
  readonly customer: string;
  /** The queue whose job requests the row. */
  readonly queue: string;
}

interface Request extends Row {
  readonly id: string;
  readonly response: ServerResponse;
}

/**
 * A web server on loopback that serves the rows of customers, as `/ID`. It holds each request open until the test
 * releases it, and counts each customer's open requests.
 */
export class PartnerServer {
  private readonly rows = new Map<string, Row>();
  private readonly requests: Request[] = [];
  private readonly peaks = new Map<string, number>();
  private readonly server = createServer(({ url = '' }, response) => this.hold(url.slice(1), response));

  static async start(): Promise<PartnerServer> {
    const partner = new PartnerServer();
    await once(partner.server.listen(0, '127.0.0.1'), 'listening');
    return partner;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Adds rows, and returns their ids, which don't reveal the customer. */
  addRows(customer: string, queue: string, count: number): string[] {
    return Array.from({ length: count }, () => {
      const id = String(this.rows.size + 1);
      this.rows.set(id, { customer, queue });
      return id;
    });
  }

  /** Returns the ids of the rows that were requested for a customer, with any repetitions. */
  requested(customer: string): string[] {
    return this.requests.filter((request) => request.customer === customer).map(({ id }) => id);
  }

  /** Returns the queues that a customer's open requests come from, oldest request first. */
  openQueues(customer: string): string[] {
    return this.openRequests(customer).map(({ queue }) => queue);
  }

  /** Returns the highest number of a customer's requests that have been open at once. */
  peak(customer: string): number {
    return this.peaks.get(customer) ?? 0;
  }

  /** Answers a customer's oldest open request, or the oldest from one queue. */
  release(customer: string, queue?: string): void {
    const request = this.openRequests(customer).find((open) => queue === undefined || open.queue === queue);
    if (request === undefined) throw new Error(`${customer} has no such open request`);
    request.response.writeHead(204, { connection: 'close' }).end();
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  private hold(id: string, response: ServerResponse): void {
    const row = this.rows.get(id);
    if (row === undefined) return void response.writeHead(404).end();
    this.requests.push({ ...row, id, response });
    this.peaks.set(row.customer, Math.max(this.peak(row.customer), this.openRequests(row.customer).length));
  }

  private openRequests(customer: string): Request[] {
    return this.requests.filter((request) => request.customer === customer && !request.response.writableEnded);
  }
}
