import { NestFactory } from '@nestjs/core';
import { useSynod } from '@synod/client/bullmq';
import { AppModule } from './app.module.js';

// Nest creates its queues and workers together with the application, so this call comes first.
useSynod();

const app = await NestFactory.create(AppModule);
// On SIGTERM, the worker finishes its active jobs before the process exits.
app.enableShutdownHooks();
await app.listen(process.env.PORT ?? 3000, '127.0.0.1');
