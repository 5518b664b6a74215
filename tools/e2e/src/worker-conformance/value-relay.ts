import type { Writable } from 'node:stream';
import { credentials, status } from '@grpc/grpc-js';
import type { sendUnaryData, Server, ServerReadableStream, ServerWritableStream, ServiceError } from '@grpc/grpc-js';
import { toGrpcStatus, type RpcError } from '@synod/rpc';
import { services } from '@synod/wire';
import type {
  ValueServiceClient,
  WireDownloadAttemptValueRequest,
  WireDownloadAttemptValueResponse,
  WireUploadAttemptValueRequest,
  WireUploadAttemptValueResponse,
} from '@synod/wire';

type Upload = ServerReadableStream<WireUploadAttemptValueRequest, WireUploadAttemptValueResponse>;
type Download = ServerWritableStream<WireDownloadAttemptValueRequest, WireDownloadAttemptValueResponse>;

/** Passes a worker's transfers of values on to the coordinators, unless a test makes them fail. */
export class ValueRelay {
  /** While one of these is set, each transfer in that direction is answered with it. */
  uploadFault: RpcError | undefined;
  downloadFault: RpcError | undefined;
  refusedUploads = 0;
  private readonly clients: ValueServiceClient[] = [];

  /** Adds the service to the server that stands for the coordinator at `address`. */
  serve(server: Server, address: string): void {
    const client = new services.ValueService(address, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
    this.clients.push(client);
    const handlers = {
      uploadAttemptValue: (call: Upload, respond: sendUnaryData<WireUploadAttemptValueResponse>) =>
        this.upload(call, respond, client),
      downloadAttemptValue: (call: Download) => this.download(call, client),
    };
    const { service } = services.ValueService;
    server.addService(service, handlers);
    // The TypeScript worker calls the method's strict path (ADR 0025).
    const download = service.DownloadAttemptValue;
    server.addService({ downloadAttemptValue: { ...download, path: `${download.path}Strict` } }, handlers);
  }

  close(): void {
    for (const client of this.clients) client.close();
  }

  private upload(worker: Upload, respond: sendUnaryData<WireUploadAttemptValueResponse>, client: ValueServiceClient) {
    if (this.uploadFault !== undefined) {
      this.refusedUploads += 1;
      return respond(toGrpcStatus(this.uploadFault.facts));
    }
    const coordinator = client.uploadAttemptValue(respond);
    worker.on('cancelled', () => coordinator.cancel());
    worker.pipe<Writable>(coordinator);
  }

  private download(worker: Download, client: ValueServiceClient): void {
    if (this.downloadFault !== undefined) return void worker.emit('error', toGrpcStatus(this.downloadFault.facts));
    const coordinator = client.downloadAttemptValue(worker.request);
    worker.on('cancelled', () => coordinator.cancel());
    coordinator.on('error', (error: ServiceError) => {
      if (error.code !== status.CANCELLED) worker.emit('error', error);
    });
    coordinator.pipe<Writable>(worker);
  }
}
