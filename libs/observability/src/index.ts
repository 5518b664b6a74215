export { systemClock, systemRandom, systemTimers } from './clock.js';
export { killSelf } from './kill-self.js';
export { createLogger, silentLogger } from './logger.js';
export { createMetrics } from './metrics.js';
export type { ExposedMetrics, ObservedValue } from './metrics.js';
export { reportFailure, runApp } from './run-app.js';
export type { AppContext, RunningApp } from './run-app.js';
export { outliveTerminal } from './terminal.js';
