import type { Slot } from '@synod/consensus';
import { checkLinearizable } from '@synod/testkit';
import { expectThat } from '../../common/violation.js';
import type { Clients } from './clients.js';
import type { Group } from './group.js';
import { commandName, decodeCommand, KEY_VALUE_MODEL, KeyValueMachine } from './key-value.js';

const COMMANDS_PER_SLOT = 100_000;
/**
 * The most search steps that the linearizability check may take before it gives up. This is enough, with room for some
 * backtracking, because the check is given the order of execution as a hint.
 */
const MAX_SEARCH_STEPS = 300_000;

/** A reference replica that has executed the chosen commands in order, without faults. */
export interface TrueReplica {
  digestAt(slot: Slot): string;
}

/**
 * Checks a consensus group at the end of a simulation: no acknowledged command is lost, the log holds only commands
 * that a client sent, and the operations that the clients observed are linearizable.
 */
export function checkOutcome({ origin, startsAfter, checker }: Group, clients: Clients): TrueReplica {
  const machine = copyOf(origin.truth);
  const orders = new Map<string, number>();
  const digests: string[] = [machine.digest()];
  const logged = new Set<string>();
  for (let slot = startsAfter + 1; slot <= checker.chosenThroughSlot; slot += 1) {
    const entry = checker.entryAt(slot);
    if (entry === undefined) break;
    for (const bytes of entry.kind === 'commands' ? entry.commands : []) {
      const name = commandName(decodeCommand(bytes));
      expectThat(clients.proposed.has(name), 'no phantom', `slot ${slot} holds ${name}, which no client sent`);
      logged.add(name);
    }
    const at = (slot - startsAfter) * COMMANDS_PER_SLOT;
    machine.apply(slot, entry, (command, index) => orders.set(commandName(command), at + index));
    digests.push(machine.digest());
  }
  for (const [name, slot] of clients.acknowledged) {
    expectThat(logged.has(name), 'nothing acknowledged is lost', `${name}, said to be in slot ${slot}`);
  }
  const history = clients.operations(
    (name) => orders.get(name) ?? Infinity,
    (slot) => (slot - startsAfter + 1) * COMMANDS_PER_SLOT - 1,
  );
  const result = checkLinearizable(KEY_VALUE_MODEL, history, { maxSteps: MAX_SEARCH_STEPS });
  if (result.kind !== 'linearizable') {
    const { kind, partition, stuckAt, longestOrder } = result;
    const detail = `key ${partition}, ${kind} after ${longestOrder.length} operations: ${JSON.stringify(stuckAt)}, after ${JSON.stringify(longestOrder.slice(-3))}`;
    expectThat(false, 'linearizability', detail);
  }
  return { digestAt: (slot) => digests[slot - startsAfter] ?? '' };
}

/** Returns a reference state machine that has applied exactly the chosen entries through `throughSlot`. */
export function truthAt({ origin, startsAfter, checker }: Group, throughSlot: Slot): KeyValueMachine {
  const machine = copyOf(origin.truth);
  for (let slot = startsAfter + 1; slot <= throughSlot; slot += 1) {
    const entry = checker.entryAt(slot);
    expectThat(entry !== undefined, 'agreement', `a state holds slot ${slot}, which isn't chosen`);
    machine.apply(slot, entry);
  }
  return machine;
}

function copyOf(truth: KeyValueMachine | undefined): KeyValueMachine {
  const machine = new KeyValueMachine();
  if (truth !== undefined) machine.restore(truth.snapshot());
  return machine;
}
