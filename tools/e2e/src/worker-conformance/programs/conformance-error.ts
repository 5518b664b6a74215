export class ConformanceError extends Error {
  override readonly name = 'ConformanceError';
}
