// A job's phase and the words for its journal, as the command line and the console show them. Nothing that this module
// imports may need Node. Phrases begin in lower case and have no full stop, so that each program can lay them out.
export { cleanUpPhaseOf, overlapText, UNFINISHED_CLEAN_UP_REASONS } from './display/clean-ups.js';
export { outcomePhaseOf, phaseOf, phaseText, stoppingPhaseOf, turnPhaseOf } from './display/job-phase.js';
export { awaitedEntry, entryPhaseOf, isSuspension } from './display/journal-phase.js';
export {
  awaitedMessageText,
  byUrgency,
  consequenceText,
  errorText,
  keptSignalText,
  signalText,
  suspensionText,
} from './display/journal-text.js';
export { isSelect, signalsText, sourcesText, winnerText } from './display/selects.js';
