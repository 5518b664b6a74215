// The store has a folder of markers, and a folder of objects for each cluster that has written to it (ADR 0091).
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import type { ValueStore } from '@synod/value-store';

const MARKERS = 'markers';
/** The most markers that a coordinator reports. Each coordinator of a new cluster may create one at the same time. */
const MAX_MARKERS = 16;
const RANDOM_NAME = /^[0-9a-f]{16}$/;
const OBJECT_FOLDER = /^values-[0-9a-f]{16}$/;
const SIGN_OF_LIFE = /^markers\/alive\.([^.]+)\.[0-9a-f]{16}$/;

/** An empty object that a running cluster keeps replacing. */
export interface SignOfLife {
  readonly key: string;
  /** The folder that the cluster writes to. A restored or recovered cluster has another one than its original. */
  readonly folder: string;
}

export function newFolderName(): string {
  return `values-${randomName()}`;
}

/** Returns the folders that any cluster has written objects to. Other folders may hold a user's own files. */
export async function objectFolders(store: ValueStore): Promise<string[]> {
  const folders = [];
  for await (const folder of store.folders()) if (OBJECT_FOLDER.test(folder)) folders.push(folder);
  return folders;
}

export function hasMarker(store: ValueStore, marker: string): Promise<boolean> {
  return store.has(`${MARKERS}/${marker}`);
}

/** Returns the lowest markers of the cluster, in order. */
export async function listMarkers(store: ValueStore, clusterId: string): Promise<string[]> {
  const markers = [];
  for await (const { key } of store.list(MARKERS)) {
    const marker = key.slice(MARKERS.length + 1);
    if (marker.startsWith(`${clusterId}-`)) markers.push(marker);
  }
  return markers.sort().slice(0, MAX_MARKERS);
}

export async function createMarker(store: ValueStore, clusterId: string): Promise<void> {
  await store.write(`${MARKERS}/${clusterId}-${randomName()}`, Readable.from([]), 0);
}

/** Returns the signs of life of all clusters, including those that have stopped. */
export async function listSigns(store: ValueStore): Promise<SignOfLife[]> {
  const signs = [];
  for await (const { key } of store.list(MARKERS)) {
    const folder = SIGN_OF_LIFE.exec(key)?.[1];
    if (folder !== undefined) signs.push({ key, folder });
  }
  return signs;
}

/** Writes a sign of life with a new name, and returns its key. */
export async function createSign(store: ValueStore, folder: string): Promise<string> {
  const key = `${MARKERS}/alive.${folder}.${randomName()}`;
  await store.write(key, Readable.from([]), 0);
  return key;
}

/** Writes an empty object for the other coordinators to look for, and returns its name. */
export async function createProbe(store: ValueStore): Promise<string> {
  const probe = randomName();
  await store.write(probeKey(probe), Readable.from([]), 0);
  return probe;
}

export async function hasProbe(store: ValueStore, probe: string): Promise<boolean> {
  return RANDOM_NAME.test(probe) && store.has(probeKey(probe));
}

export function deleteProbe(store: ValueStore, probe: string): Promise<void> {
  return store.delete({ key: probeKey(probe) });
}

function probeKey(probe: string): string {
  return `${MARKERS}/probe.${probe}`;
}

function randomName(): string {
  return randomBytes(8).toString('hex');
}
