import { median, type Row } from '../report.js';

export type Figure = Omit<Row, 'scenario'>;

/** Median and worst of waits that may take a second at the most. */
export function waits(metric: string, valuesMs: readonly number[], note: string): Figure[] {
  return [
    { metric: `${metric}, median of ${valuesMs.length}`, value: median(valuesMs), unit: 'ms', note },
    { metric: `${metric}, worst`, value: Math.max(...valuesMs), unit: 'ms', note, atMost: 1_000 },
  ];
}

/** A script for a page: resolves with the page's time after the first frame in which the condition held. */
export function whenPainted(condition: string): string {
  return `new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('not shown within a minute')), 60_000);
    const look = () => (${condition}) ? setTimeout(() => resolve(performance.now())) : requestAnimationFrame(look);
    requestAnimationFrame(look);
  })`;
}
