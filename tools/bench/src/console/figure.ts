import { median, type Row } from '../report.js';

export type Figure = Omit<Row, 'scenario'>;

/** Reports the median and the worst of these wait times. The worst must not exceed one second. */
export function waits(metric: string, valuesMs: readonly number[], note: string): Figure[] {
  return [
    { metric: `${metric}, median of ${valuesMs.length}`, value: median(valuesMs), unit: 'ms', note },
    { metric: `${metric}, worst`, value: Math.max(...valuesMs), unit: 'ms', note, atMost: 1_000 },
  ];
}

/** Returns a page script that resolves with `performance.now()` after the first frame in which `condition` is true. */
export function whenPainted(condition: string): string {
  return `new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('not shown within a minute')), 60_000);
    const look = () => (${condition}) ? setTimeout(() => resolve(performance.now())) : requestAnimationFrame(look);
    requestAnimationFrame(look);
  })`;
}
