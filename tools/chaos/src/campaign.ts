import { mountMissing, namespacesMissing, straceMissing } from '@synod/e2e';
import { SeededRandom } from '@synod/testkit';
import { runEpisode } from './episode.js';
import type { EpisodeReport } from './episode.js';
import { FAULT_KINDS } from './faults.js';
import type { FaultKind, Requirement } from './faults.js';

export interface CampaignOptions {
  readonly minutes: number;
  readonly seed: number;
}

export interface Episode {
  readonly seed: number;
  readonly network: 'namespaces' | 'proxies';
  readonly report: EpisodeReport;
}

export interface Campaign {
  readonly episodes: readonly Episode[];
  /** The kinds of fault that this machine can't inject, each with the reason. */
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
}

/** The number of faults to inject into each test cluster. Injecting that many takes about a minute. */
const FAULTS_OF_EPISODE = 8;
const MINUTE_MS = 60_000;

/**
 * Runs one chaos test after another until the time is up, and always at least one. Each test (an episode) injects a
 * series of faults into a real cluster. The seed determines the kind of network, the faults and their order. It doesn't
 * determine the exact timing, because the processes are real.
 */
export async function runCampaign(options: CampaignOptions, log: (text: string) => void): Promise<Campaign> {
  const endsAtMs = performance.now() + options.minutes * MINUTE_MS;
  const random = new SeededRandom(options.seed);
  const missing = new Map<Requirement, string>();
  const note = (requirement: Requirement, reason: string | undefined): void => {
    if (reason !== undefined) missing.set(requirement, reason);
  };
  const noNamespaces = namespacesMissing();
  note('strace', straceMissing());
  note('smallDisk', mountMissing());
  const skipped = FAULT_KINDS.flatMap(({ name, requires }) => {
    const reason = requires.map((requirement) => missing.get(requirement)).find((it) => it !== undefined);
    return reason === undefined ? [] : [{ name, reason }];
  });
  // If this machine can't create network namespaces, partitions are simulated with TCP proxies. Partitions that drop
  // real packets are then untested, so report them as skipped.
  if (noNamespaces !== undefined) skipped.push({ name: 'partitions in network namespaces', reason: noNamespaces });
  for (const { name, reason } of skipped) log(`skipped  ${name}: ${reason}`);
  const available = FAULT_KINDS.filter(({ requires }) => !requires.some((requirement) => missing.has(requirement)));

  const decks = { namespaces: new Deck(random.fork()), proxies: new Deck(random.fork()) };
  const episodes: Episode[] = [];
  do {
    const seed = random.nextUint32();
    const network = noNamespaces === undefined && episodes.length % 2 === 0 ? 'namespaces' : 'proxies';
    const smallDisk = !missing.has('smallDisk');
    const fitting = available.filter(({ requires }) => network === 'proxies' || !requires.includes('proxies'));
    const faults = decks[network].deal(fitting, FAULTS_OF_EPISODE);
    log(`episode ${String(episodes.length + 1)}, ${network}, seed ${String(seed)}`);
    const report = await runEpisode({ seed, network, smallDisk, faults }, (text) => {
      log(`  ${text}`);
    });
    log(`  ${String(report.acknowledged)} acknowledged, ${String(report.lost)} lost, ${String(report.reads)} reads`);
    for (const violation of report.violations) log(`  VIOLATION  ${violation}`);
    episodes.push({ seed, network, report });
  } while (performance.now() < endsAtMs);
  return { episodes, skipped };
}

/** Deals fault kinds like shuffled cards, so that every kind is used once before any is used twice. */
class Deck {
  private cards: FaultKind[] = [];

  constructor(private readonly random: SeededRandom) {}

  deal(kinds: readonly FaultKind[], count: number): FaultKind[] {
    const dealt: FaultKind[] = [];
    while (dealt.length < count) {
      if (this.cards.length === 0) this.cards = this.random.shuffle(kinds);
      const card = this.cards.pop();
      if (card !== undefined) dealt.push(card);
    }
    return dealt;
  }
}
