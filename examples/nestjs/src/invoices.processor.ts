import { OnWorkerEvent, Processor, WorkerHost } from '@nestjs/bullmq';
import { Logger } from '@nestjs/common';
import type { Job } from 'bullmq';

export const INVOICES = 'invoices';

export interface Invoice {
  readonly orderId: number;
}

@Processor(INVOICES, { concurrency: 5 })
export class InvoicesProcessor extends WorkerHost {
  private readonly logger = new Logger(InvoicesProcessor.name);

  async process(job: Job<Invoice>): Promise<{ subject: string }> {
    const subject = `Your invoice for order ${job.data.orderId}`;
    await job.log(`Sending "${subject}"`);
    await this.sendMail(subject);
    await job.updateProgress(100);
    return { subject };
  }

  @OnWorkerEvent('failed')
  onFailed(job: Job<Invoice> | undefined, error: Error): void {
    this.logger.warn(`${job?.id} failed: ${error.message}`);
  }

  private async sendMail(subject: string): Promise<void> {
    if (!process.env.MAIL_URL) {
      this.logger.log(subject);
      return;
    }
    const response = await fetch(process.env.MAIL_URL, { method: 'POST', body: subject });
    if (!response.ok) throw new Error(`The mail service answered ${response.status}`);
  }
}
