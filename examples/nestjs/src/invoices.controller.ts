import { InjectQueue } from '@nestjs/bullmq';
import { Controller, Get, NotFoundException, Param, ParseIntPipe, Post, Query } from '@nestjs/common';
import type { Queue } from 'bullmq';
import { INVOICES, type Invoice } from './invoices.processor.js';

@Controller('orders/:orderId/invoice')
export class InvoicesController {
  constructor(@InjectQueue(INVOICES) private readonly invoices: Queue<Invoice>) {}

  /** The job's id comes from the order, so a repeated request adds nothing while that job is kept. */
  @Post()
  async send(
    @Param('orderId', ParseIntPipe) orderId: number,
    @Query('delayMs', new ParseIntPipe({ optional: true })) delayMs?: number,
  ) {
    const job = await this.invoices.add('send-invoice', { orderId }, { jobId: `order-${orderId}`, delay: delayMs });
    return { jobId: job.id };
  }

  @Get()
  async status(@Param('orderId', ParseIntPipe) orderId: number) {
    const job = await this.invoices.getJob(`order-${orderId}`);
    if (!job) throw new NotFoundException(`Order ${orderId} has no invoice`);
    return { state: await job.getState(), attemptsMade: job.attemptsMade, result: job.returnvalue };
  }
}
