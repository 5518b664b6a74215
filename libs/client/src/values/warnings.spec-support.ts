/** Collects the process warnings of each test, as `CODE: message`, instead of printing them. */
export function collectWarnings(): string[] {
  const warnings: string[] = [];
  beforeEach(() => {
    warnings.length = 0;
    jest.spyOn(process, 'emitWarning').mockImplementation((message, options) => {
      warnings.push(`${options?.code}: ${String(message)}`);
    });
  });
  afterEach(() => jest.restoreAllMocks());
  return warnings;
}
