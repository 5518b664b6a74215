import type { PackedBundle } from '@synod/bundles';
import { CoordinatorAddresses } from '@synod/rpc';
import { cleanUp, eventually } from '../../shared/platform/process.spec-support.js';
import { FakeCoordinator } from '../session/fake-coordinator.spec-support.js';
import { coordinatorBundles } from './bundle-download.js';
import { bundleOf, log, NEVER } from './preparation.spec-support.js';

const ATTEMPT = { jobId: 'a', attempt: 1, fencingToken: { generation: 1, counter: 1 } };

describe('downloading a bundle', () => {
  let bundle: PackedBundle;
  let other: PackedBundle;
  let first: FakeCoordinator;
  let second: FakeCoordinator;
  let download: (signal?: AbortSignal) => Promise<Uint8Array>;

  beforeEach(async () => {
    bundle = await bundleOf({ a: 'one' });
    other = await bundleOf({ a: 'two' });
    const one = await new FakeCoordinator().start();
    const another = await new FakeCoordinator().start();
    const coordinators = new CoordinatorAddresses();
    coordinators.set('options', [one.address, another.address]);
    first = coordinators.first('w1') === one.address ? one : another;
    second = first === one ? another : one;
    second.bundles.set(bundle.sha256, bundle.archive);
    const source = coordinatorBundles('w1', { coordinators, security: { insecure: true }, log });
    download = (signal = NEVER) => source(bundle.sha256, ATTEMPT, signal);
  });

  afterEach(() => {
    first.kill();
    second.kill();
    cleanUp();
  });

  test('goes on at another coordinator if one dies during the call', async () => {
    const archive = download();
    await eventually('the first coordinator is asked', () => first.bundleRequests.length > 0);
    first.kill();
    expect(await archive).toEqual(bundle.archive);
    expect(second.bundleRequests.at(-1)).toMatchObject({ workerId: 'w1', attempt: { jobId: 'a', attempt: 1 } });
  });

  test.each([
    ['other content', () => other.archive],
    ['half an archive', () => bundle.archive.subarray(0, 20)],
  ])('goes on at another coordinator if one sends %s', async (_, wrong) => {
    first.bundles.set(bundle.sha256, wrong());
    expect(await download()).toEqual(bundle.archive);
  });

  test('fails when all coordinators have sent other content', async () => {
    for (const { bundles } of [first, second]) bundles.set(bundle.sha256, other.archive);
    await expect(download()).rejects.toMatchObject({ code: 'bundleUnavailable' });
  });

  test('ends when it is aborted', async () => {
    second.bundles.clear();
    const abort = new AbortController();
    const archive = download(abort.signal);
    await eventually('the first coordinator is asked', () => first.bundleRequests.length > 0);
    abort.abort();
    await expect(archive).rejects.toMatchObject({ cause: { status: 'CANCELLED' } });
  });
});
