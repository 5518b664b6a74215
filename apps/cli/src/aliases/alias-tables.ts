/** The aliases for one kind of resource, such as jobs or queues. */
export interface Resource {
  /** Other words that users may type for this kind of resource (such as jobs or queues), separated by spaces. */
  readonly names: string;
  /**
   * Maps each synod command to the verbs that other tools use for it. Typing such a verb runs the synod command. A `?`
   * after a verb makes the CLI only suggest the command, which is the rule for commands that change something.
   */
  readonly commands: Readonly<Record<string, string>>;
}

/**
 * Maps the words of other tools (docker, kubectl, nomad, systemctl) to synod commands. The first match wins. If no
 * resource is named, as in `logs ID`, the resources are tried in this order.
 */
export const RESOURCES: Readonly<Record<string, Resource>> = {
  '': {
    names: '',
    commands: {
      '--version': 'version',
      'cluster status': 'status info health',
      'jobs --state running --watch': 'top',
      dev: 'up? start?',
      'run --': 'exec?',
      submit: 'create? add? enqueue? push?',
      'import crontab': 'crontab?',
    },
  },
  job: {
    names: 'jobs task tasks alloc allocs allocation allocations container containers pod pods process processes',
    commands: {
      jobs: 'list ls ps get status',
      'job show': 'show get describe inspect status info',
      'job logs': 'logs log output',
      'job cancel': 'cancel kill? stop? abort? terminate? delete? rm? remove?',
      'job delete': 'delete? rm? remove?',
      'job retry': 'retry restart? rerun? requeue? start?',
      'job wait': 'wait',
      'job explain': 'explain why',
      'job change': 'edit? set? update?',
      submit: 'run? create? add? apply? dispatch?',
    },
  },
  queue: {
    names: 'queues',
    commands: {
      'queue list': 'list ls get status',
      'queue show': 'show get describe inspect status info',
      'queue set': 'edit? update? change? create? add? limit?',
      'queue pause': 'stop? disable? suspend?',
      'queue resume': 'start? enable? unpause?',
      'queue reset': 'delete? rm? remove?',
      'queue dead-letters': 'failed dlq',
      'queue redrive': 'retry?',
    },
  },
  schedule: {
    names: 'schedules cron crons cronjob cronjobs timer timers',
    commands: {
      'schedule list': 'list ls get status list-timers',
      'schedule show': 'show get describe inspect status info',
      'schedule create': 'add? set?',
      'schedule ledger': 'history',
      'schedule preview': 'next',
      'schedule pause': 'stop? disable? suspend?',
      'schedule resume': 'start? enable? unpause?',
      'schedule trigger': 'run? fire? start?',
      'schedule delete': 'rm? remove?',
    },
  },
  worker: {
    names: 'workers node nodes agent agents client clients host hosts',
    commands: {
      'worker list': 'list ls get status top',
      'worker show': 'show get describe inspect status info',
      'worker drain': 'drain stop? delete? rm? remove?',
      'worker cordon': 'cordon pause? disable?',
      'worker undrain': 'undrain uncordon resume? enable?',
    },
  },
  limit: {
    names: 'limits',
    commands: {
      'limit list': 'list ls get status',
      'limit show': 'show get describe inspect status info',
      'limit set': 'edit? update? change? create? add?',
      'limit delete': 'rm? remove?',
    },
  },
  cluster: {
    names: 'coordinator coordinators member members server servers',
    commands: {
      'cluster status': 'list ls get show describe info health members',
      'cluster remove': 'delete? rm?',
      'cluster invite': 'add? join?',
      'cluster backup': 'snapshot?',
    },
  },
  events: { names: 'event', commands: { events: 'list ls get show watch' } },
};

/** The short form of each flag. It is added to every command that has the flag. */
export const SHORT_FLAGS: Readonly<Record<string, string>> = {
  '--output': '-o',
  '--follow': '-f',
  '--timestamps': '-t',
  '--limit': '-n',
  '--tail': '-n',
  '--watch': '-w',
  '--label': '-l',
  '--all': '-a',
};

/**
 * Maps each synod flag to the equivalent flags of other tools. If a user types one of those, and the command has the
 * synod flag, the CLI suggests the synod flag.
 */
export const FLAG_ALIASES: Readonly<Record<string, string>> = {
  '--output json': '--json',
  '--output yaml': '--yaml',
  '--output': '--format',
  '--tail': '--lines --last',
  '--limit': '--tail --lines --last --max --count',
  '--label': '--selector --filter',
  '--state': '--status --filter',
  '--version': '-v -V',
  '--address': '--host --server --endpoint --endpoints --url -H',
  '--env': '-e',
  '--cwd': '--workdir --chdir --working-directory --dir -w',
  '--user': '-u --uid',
  '--memory': '-m --mem',
  '--idempotency-key': '--id --job-id',
  '--label name=…': '--name --job-name',
  '--attempt': '-p --previous',
  '--retries': '--retry --attempts --max-attempts --restart',
  '--time-zone': '--tz',
  '--cron': '--schedule',
  '--max-running': '--concurrency --parallelism --parallel',
  '--deadline': '--timeout',
};

/** Hints that the CLI prints when a user types a flag that other tools' list commands have, but synod doesn't. */
export const LIST_ADVICE: Readonly<Record<string, string>> = {
  '-a --all -A': 'it is not needed: all are listed',
  '--no-trunc --wide': 'tables are not truncated when the output is piped',
};

/** Hints for flags of `docker run` and similar commands that synod doesn't have. */
export const RUN_ADVICE: Readonly<Record<string, string>> = {
  '-d --detach': 'synod submit returns without waiting for the job',
  '-i -t -it -ti --interactive --tty': '--stdin passes the standard input on; there is no terminal',
  '--rm': 'it is not needed: nothing is left behind',
};
