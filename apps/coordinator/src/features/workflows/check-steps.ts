import { readStepsAhead } from '@synod/contracts';
import type { SpecDefaults } from '@synod/contracts';
import type { WireJobSpec } from '@synod/wire';
import { Slicer } from '../../kernel/slices.js';

/**
 * Validates a workflow's steps in slices, yielding to the event loop between them. Call this before converting the
 * whole workflow with the same `defaults`. The conversion then reports any problems, without reading the steps again.
 */
export function checkStepsInSlices(spec: WireJobSpec, defaults?: SpecDefaults, slicer = new Slicer()): Promise<void> {
  return slicer.run(readStepsAhead(spec, defaults));
}
