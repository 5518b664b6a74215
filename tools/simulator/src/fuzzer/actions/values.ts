import { chargedBytesOf, parseObjectName } from '@synod/jobs';
import type { SetValueStore, StoreTraces } from '@synod/jobs';
import type { Situation } from '../drawing/situation.js';
import { QUEUES, VALUES } from '../world.js';
import { action, commandAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';

/** The commands for the value store. Their RPC handlers need a store, and are left out. */
export const VALUE_ACTIONS: ActionTypes = {
  setValueStore: commandAction(({ view }) => (view.values.store()?.folder === undefined ? 6 : 0.3), someSettings),

  reviseAdoption: commandAction(
    ({ view }) => (view.values.store()?.adoptedFolders.length ? 1 : 0.1),
    (situation) => ({ type: 'reviseAdoption', ...(situation.dice.chance(0.8) && { traces: tracesOf(situation) }) }),
  ),

  // The fuzzer also abandons some uploads, and renews others before it commits them.
  uploadValue: action({
    weight: (situation) =>
      situation.view.values.store() === undefined ? 0.1 : 2 + 4 * missingUploads(situation).length,
    draw: (situation) => ({
      ...(situation.dice.pickIfAny(missingUploads(situation)) ?? situation.dice.pick(ALL_UPLOADS)),
      isRenewed: situation.dice.chance(0.1),
      isRepair: situation.dice.chance(0.2),
      end: situation.dice.chance(0.85) ? 'commit' : situation.dice.pick(['abort', 'abandon', 'taken']),
    }),
    async run(cluster, { value, queue, isRenewed, isRepair, end }) {
      const { sha256, sizeBytes } = value;
      const reply = await cluster.propose({ type: 'beginValueUpload', sizeBytes });
      if (reply.type !== 'valueUploadBegun') return;
      const { object } = reply;
      if (isRenewed) await cluster.propose({ type: 'renewValueUpload', object });
      if (end === 'abort') await cluster.propose({ type: 'abortValueUpload', object });
      if (end === 'taken') await cluster.propose({ type: 'abortValueUpload', object, isTaken: true });
      if (end !== 'commit') return;
      const replaces = isRepair ? cluster.machine.values.find(sha256)?.object : undefined;
      const encryptionKey = String(parseObjectName(object)?.objectId).padStart(64, 'e');
      await cluster.propose({
        type: 'commitValue',
        object,
        sha256,
        ...(queue && { queue }),
        ...(replaces && { replaces }),
        encryptionKey,
      });
    },
  }),

  uploadValues: action({
    weight: ({ view }) => (view.values.store() !== undefined ? 1 : 0),
    draw: ({ dice }) => ({
      values: [dice.pick(VALUES), ...dice.subset(VALUES)],
      isRepair: dice.chance(0.3),
      queue: dice.pick([undefined, ...QUEUES]),
    }),
    async run(cluster, { values, isRepair, queue }) {
      const reply = await cluster.propose({ type: 'beginValueUpload', sizeBytes: chargedBytesOf(values) });
      if (reply.type !== 'valueUploadBegun') return;
      await cluster.propose({
        type: 'commitValues',
        object: reply.object,
        ...(queue !== undefined && { queue }),
        values: values.map((value) => {
          const replaces = isRepair ? cluster.machine.values.find(value.sha256)?.object : undefined;
          return { ...value, ...(replaces && { replaces }), encryptionKey: value.sha256 };
        }),
      });
    },
  }),
};

const ALL_UPLOADS = VALUES.flatMap((value) => [undefined, ...QUEUES].map((queue) => ({ value, queue })));

/** The first value is uploaded again as soon as it has expired, so that many requests can name it. */
function missingUploads({ view }: Situation): typeof ALL_UPLOADS {
  return ALL_UPLOADS.filter(
    ({ value, queue }) => value === VALUES[0] && !view.values.isUploadedBy(value, queue ? { queue } : { tokenId: '' }),
  );
}

function tracesOf({ view }: Situation): StoreTraces {
  const lastObjects = VALUES.flatMap(({ sha256 }) => parseObjectName(view.values.find(sha256)?.object ?? '') ?? []);
  return { signsHash: 'signs', lastObjects };
}

function someSettings(situation: Situation): SetValueStore {
  const { dice, view } = situation;
  const folders = VALUES.flatMap(({ sha256 }) => view.values.find(sha256)?.object.split('/')[0] ?? []);
  return {
    type: 'setValueStore',
    marker: dice.chance(0.95) ? 'marker' : dice.pick(['other', undefined]),
    available: dice.chance(0.9),
    budgetBytes: dice.chance(0.9) ? 2 ** 30 : 3 * VALUES[0].sizeBytes,
    keepForMs: dice.habit('keeping values', [0, 1_000, 600_000]) * dice.pick([1, 2]),
    folder: `f${dice.nextUint32()}`,
    ...(dice.chance(0.2) && { adopt: dice.subset(folders), ...(dice.chance(0.5) && { traces: tracesOf(situation) }) }),
  };
}
