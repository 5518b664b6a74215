import { findPython } from '../worker-conformance/commands.js';

export const PACKAGE = 'sdks/python';
export const PYTHON = findPython() ?? '';
