import { count } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';

/** The last log entry that set the time back. Only the jobs of later slots have ids in the order of their times. */
export const timeReset = record({ order: count, slot: count });
