"""What the client and the worker say about a cluster that is older than this library supports."""

UPGRADE_ADVICE = "the cluster is too old: upgrade it to version 0.8 or later, without --feature-level-max"
