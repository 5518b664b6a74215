import { BullMQAdapter } from '@bull-board/api/bullMQAdapter';
import { ExpressAdapter } from '@bull-board/express';
import { BullBoardModule } from '@bull-board/nestjs';
import { BullModule } from '@nestjs/bullmq';
import { Module } from '@nestjs/common';
import { InvoicesController } from './invoices.controller.js';
import { INVOICES, InvoicesProcessor } from './invoices.processor.js';

@Module({
  imports: [
    // BullMQ demands a connection, although nothing connects to it.
    BullModule.forRoot({ connection: {} }),
    BullModule.registerQueue({
      name: INVOICES,
      defaultJobOptions: { attempts: 3, backoff: { type: 'exponential', delay: 500 }, removeOnComplete: 1000 },
    }),
    BullBoardModule.forRoot({
      route: '/queues',
      adapter: ExpressAdapter,
      boardOptions: { uiConfig: { hideRedisDetails: true } },
    }),
    BullBoardModule.forFeature({ name: INVOICES, adapter: BullMQAdapter }),
  ],
  controllers: [InvoicesController],
  providers: [InvoicesProcessor],
})
export class AppModule {}
